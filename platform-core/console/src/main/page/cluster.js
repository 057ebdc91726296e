/** The cluster's part of the nodes page: the nodes, the replicas that are moving, and the operations on both. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {openDialog} from './dialog.js';
import {count, size} from './figures.js';
import {path, request} from './platform.js';
import {table} from './table.js';
import {state} from './view.js';

function operation(label, {title, text, method, url, done, isDestructive = false}) {
  return html`<button class=${isDestructive ? 'small risky' : 'small'} @click=${() => openDialog({
    title, submitLabel: label, isDestructive, body: () => html`<p>${text}</p>`,
    action: async () => {
      await request(method, url);
      return done;
    },
  })}>${label}</button>`;
}

function nodeOperations({id, mode}) {
  const maintenance = path('cluster', 'nodes', id, 'maintenance');
  const decommission = path('cluster', 'nodes', id, 'decommission');
  if (mode === 'DECOMMISSIONING') {
    return operation('Keep node', {title: `Cancel the decommission of node ${id}?`, method: 'DELETE', url: decommission,
      text: 'The node stays in the cluster, and gets its share of replicas again.', done: `Node ${id} stays in the cluster.`});
  }
  return html`${mode === 'MAINTENANCE'
    ? operation('End maintenance', {title: `End the maintenance of node ${id}?`, method: 'DELETE', url: maintenance,
      text: 'The node leads its partitions again.', done: `Node ${id} is no longer in maintenance.`})
    : operation('Start maintenance', {title: `Put node ${id} into maintenance?`, method: 'PUT', url: maintenance,
      text: 'Other nodes lead its partitions. It keeps its replicas, and they are not rebuilt elsewhere while it is offline.', done: `Node ${id} is in maintenance.`})}
    ${operation('Decommission', {title: `Decommission node ${id}?`, method: 'PUT', url: decommission, isDestructive: true,
    text: 'Its replicas move to other nodes. Then it stops, and its data directory cannot join the cluster again.', done: `Node ${id} is being decommissioned.`})}`;
}

const NODE_COLUMNS = [
  {title: 'Node', kind: 'number', value: node => node.id},
  {title: 'State', value: node => node.live ? 'OK' : 'DOWN',
    cell: node => html`${state(node.live ? 'OK' : 'DOWN')} ${node.gone_since ? `since ${new Date(node.gone_since).toLocaleString()}` : ''}
      ${node.mode === 'ACTIVE' ? nothing : state(node.mode)} ${node.detail ? html`<small>${node.detail}</small>` : nothing}`},
  {title: 'Kafka address', value: node => node.kafka},
  {title: 'Rack', value: node => node.rack},
  {title: 'Replicas', kind: 'number', value: node => node.replicas, cell: node => count(node.replicas)},
  {title: 'Leader count', kind: 'number', hint: 'Partitions that this node leads', value: node => node.leads, cell: node => count(node.leads)},
  {title: 'Roles', value: node => node.duties?.join(', ')},
  {title: 'Operations', value: () => '', cell: node => node.mode ? nodeOperations(node) : null},
];

const copiedFraction = move => move.bytes > 0 ? move.copied_bytes / move.bytes : 1;

const MOVE_COLUMNS = [
  {title: 'Topic', kind: 'long', value: move => move.topic},
  {title: 'Partition', kind: 'number', value: move => move.partition},
  {title: 'From', value: move => move.from.join(', ')},
  {title: 'To', value: move => move.to.join(', ')},
  {title: 'Reason', value: move => move.reason.replaceAll('_', ' ')},
  {title: 'Size', kind: 'number', value: move => move.bytes, cell: move => size(move.bytes)},
  {title: 'Copied', value: copiedFraction, cell: move => html`<meter value=${copiedFraction(move)}>${Math.round(100 * copiedFraction(move))} %</meter>`},
];

/** @param details the nodes of GET /cluster/nodes; empty on an external Kafka cluster */
export function nodeTable(nodes, details) {
  return table(NODE_COLUMNS, nodes.map(node => ({...details.find(other => other.id === node.id), ...node})), {key: node => node.id});
}

/** @param report the response of GET /cluster/moves */
export function balancing(report) {
  const url = path('cluster', 'rebalance');
  return html`<h2>Balancing</h2>
    <p>${state(report.state)} ${report.detail} ${report.pinned_partitions > 0 ? `(${count(report.pinned_partitions)} partitions are pinned)` : ''}
      ${operation('Rebalance', {title: 'Rebalance now?', method: 'POST', url, done: 'Balancing has started.',
    text: 'Replicas and leaders move until the nodes have equal shares. Pinned partitions stay where they are.'})}
      ${report.state === 'PAUSED' ? nothing : operation('Pause', {title: 'Pause balancing?', method: 'DELETE', url, done: 'Balancing is paused.',
    text: 'The moves for balance are cancelled, and none start until you rebalance. Healing and decommissions continue.'})}</p>
    ${report.moves.length ? table(MOVE_COLUMNS, report.moves, {name: 'moves'}) : nothing}`;
}
