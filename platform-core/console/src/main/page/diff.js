/** The difference between two texts, line by line. */

/** Beyond this many pairs of lines, the changed part is shown as removed and added as a whole. */
const MAX_CELLS = 4_000_000;

/** @returns {{mark: ' '|'-'|'+', text: string}[]} the lines of both texts, along a longest common subsequence */
export function diffLines(beforeText, afterText) {
  const [before, after] = [beforeText.split('\n'), afterText.split('\n')];
  const isFeasible = before.length * after.length <= MAX_CELLS;
  // common[i][j] is the length of the longest common subsequence of before[i..] and after[j..].
  const common = isFeasible ? Array.from({length: before.length + 1}, () => new Uint32Array(after.length + 1)) : [];
  for (let i = common.length - 2; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      common[i][j] = before[i] === after[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  const lines = [];
  for (let i = 0, j = 0; i < before.length || j < after.length;) {
    if (before[i] === after[j]) {
      lines.push({mark: ' ', text: before[i++]});
      j++;
    } else if (i < before.length && (j === after.length || !isFeasible || common[i + 1][j] >= common[i][j + 1])) {
      lines.push({mark: '-', text: before[i++]});
    } else {
      lines.push({mark: '+', text: after[j++]});
    }
  }
  return lines;
}
