/** Nodes, their disks, and the few charts that one looks at first. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {Chart} from './chart.js';
import {Rates, count, duration, size} from './figures.js';
import {get} from './platform.js';
import {table} from './table.js';
import {View, state, trail} from './view.js';

const usedShare = disk => disk.total > 0 ? 1 - disk.free / disk.total : null;

const NODE_COLUMNS = [
  {title: 'Node', kind: 'number', value: node => node.id},
  {title: 'State', value: node => node.live ? 'OK' : 'DOWN',
    cell: node => html`${state(node.live ? 'OK' : 'DOWN')} ${node.gone_since ? `since ${new Date(node.gone_since).toLocaleString()}` : ''}`},
  {title: 'Kafka address', value: node => node.kafka},
  {title: 'Leader of', kind: 'number', hint: 'Partitions that it leads', value: node => node.leads, cell: node => count(node.leads)},
  {title: 'Roles', value: node => node.duties?.join(', ')},
];
const DISK_COLUMNS = [
  {title: 'Node', kind: 'number', value: disk => disk.node},
  {title: 'Directory', kind: 'long', value: disk => disk.path},
  {title: 'Free', kind: 'number', value: disk => disk.free, cell: disk => size(disk.free)},
  {title: 'Total', kind: 'number', value: disk => disk.total, cell: disk => size(disk.total)},
  {title: 'Used', value: usedShare, cell: disk => disk.error ? html`<span class="state bad">${disk.error}</span>` : usedShare(disk) === null ? null
    : html`<meter value=${usedShare(disk)} low="0.8" high="0.9" optimum="0">${Math.round(100 * usedShare(disk))} % full</meter>`},
];

export class Nodes extends View {
  #rates = new Rates();
  #status = null;
  #figures = null;
  #charts = {
    records: new Chart('Messages in per second', ['messages'], count),
    bytes: new Chart('Bytes per second', ['in', 'out'], size),
    processor: new Chart('CPU, 100 % per core', ['busy'], cores => `${Number((cores * 100).toFixed(1))} %`, false),
    heap: new Chart('Heap', ['used'], size),
  };

  constructor() {
    super();
    this.watch(async () => {
      this.#status = await get('status');
    });
    this.watch(async () => {
      const now = await get('console/data/node');
      this.#figures = now;
      const rate = (name, factor = 1) => (this.#rates.of(name, now[name]) ?? NaN) * factor;
      this.#charts.records.add(now.now_ms, [rate('records_in')]);
      this.#charts.bytes.add(now.now_ms, [rate('bytes_in'), rate('bytes_out')]);
      this.#charts.processor.add(now.now_ms, [rate('cpu_ms', 0.001)]);
      this.#charts.heap.add(now.now_ms, [now.heap_used]);
    }, 1000);
  }

  close() {
    super.close();
    Object.values(this.#charts).forEach(chart => chart.close());
  }

  draw() {
    const status = this.#status;
    return html`<header>${trail(['Nodes'])}</header>${this.trouble()}
      ${status === null ? nothing : html`<p>${state(status.state)} version ${status.version}, up for ${duration(status.uptime_ms)}, Kafka protocol on <code>${status.listen.kafka}</code></p>
        <ul class="findings">${status.health.filter(one => one.state !== 'OK').map(one => html`<li>${state(one.state)} <b>${one.kind} ${one.name}</b> ${one.detail}</li>`)}</ul>
        ${status.nodes ? this.#nodes(status) : nothing}`}
      ${this.#figures === null ? nothing : this.#usage(this.#figures)}`;
  }

  /** A node on an external cluster has no broker whose traffic it could count. */
  #usage({external, disks}) {
    const charts = external ? [this.#charts.processor, this.#charts.heap] : Object.values(this.#charts);
    return html`<div class="charts">${charts.map(chart => chart.draw())}</div>
      ${disks.length ? html`<h2>${external ? 'Disks of the Kafka brokers' : 'Disks'}</h2>${table(DISK_COLUMNS, disks, {name: 'disks'})}` : nothing}`;
  }

  #nodes({nodes, partitions}) {
    return html`${table(NODE_COLUMNS, nodes)}
      ${partitions ? html`<p class="hint">${count(partitions.all)} partitions: ${count(partitions.lacking_replicas)} under-replicated, ${count(partitions.without_leader)} offline.</p>` : nothing}`;
  }
}
