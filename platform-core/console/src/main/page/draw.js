/** Schedules rendering, at most once per animation frame. */

let draw = () => {};
let isScheduled = false;

export function setRenderer(renderer) {
  draw = renderer;
}

export function redraw() {
  if (!isScheduled) {
    isScheduled = true;
    // A background tab gets no animation frames.
    (document.hidden ? setTimeout : requestAnimationFrame)(() => {
      isScheduled = false;
      draw();
    });
  }
}
