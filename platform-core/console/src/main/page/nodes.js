/** The nodes page: status, disks and the main charts. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {Chart} from './chart.js';
import {balancing, nodeTable} from './cluster.js';
import {Rates, count, duration, size} from './figures.js';
import {get} from './platform.js';
import {table} from './table.js';
import {View, state, breadcrumbs} from './view.js';

const usedFraction = disk => disk.total > 0 ? 1 - disk.free / disk.total : null;

const DISK_COLUMNS = [
  {title: 'Node', kind: 'number', value: disk => disk.node},
  {title: 'Directory', kind: 'long', value: disk => disk.path},
  {title: 'Free', kind: 'number', value: disk => disk.free, cell: disk => size(disk.free)},
  {title: 'Total', kind: 'number', value: disk => disk.total, cell: disk => size(disk.total)},
  {title: 'Used', value: usedFraction, cell: disk => disk.error ? html`<span class="state bad">${disk.error}</span>` : usedFraction(disk) === null ? null
    : html`<meter value=${usedFraction(disk)} low="0.8" high="0.9" optimum="0">${Math.round(100 * usedFraction(disk))} % full</meter>`},
];

export class Nodes extends View {
  #rates = new Rates();
  #status = null;
  #metrics = null;
  #details = [];
  #moves = null;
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
      if (this.#status.nodes && this.#metrics?.external === false) {
        [{nodes: this.#details}, this.#moves] = await Promise.all([get('cluster/nodes'), get('cluster/moves')]);
      }
    });
    this.watch(async () => {
      const metrics = await get('console/data/node');
      this.#metrics = metrics;
      const rate = (name, factor = 1) => (this.#rates.of(name, metrics[name]) ?? NaN) * factor;
      this.#charts.records.add(metrics.now_ms, [rate('records_in')]);
      this.#charts.bytes.add(metrics.now_ms, [rate('bytes_in'), rate('bytes_out')]);
      this.#charts.processor.add(metrics.now_ms, [rate('cpu_ms', 0.001)]);
      this.#charts.heap.add(metrics.now_ms, [metrics.heap_used]);
    }, 1000);
  }

  close() {
    super.close();
    Object.values(this.#charts).forEach(chart => chart.close());
  }

  draw() {
    const status = this.#status;
    return html`<header>${breadcrumbs(['Nodes'])}</header>${this.statusMessage()}
      ${status === null ? nothing : html`<p>${state(status.state)} version ${status.version}, up for ${duration(status.uptime_ms)}, Kafka protocol on <code>${status.listen.kafka}</code></p>
        <ul class="findings">${status.health.filter(finding => finding.state !== 'OK').map(finding => html`<li>${state(finding.state)} <b>${finding.kind} ${finding.name}</b> ${finding.detail}</li>`)}</ul>
        ${status.nodes ? this.#nodes(status) : nothing}`}
      ${this.#metrics === null ? nothing : this.#usage(this.#metrics)}`;
  }

  /** A node on an external Kafka cluster has no broker, and so no traffic metrics. */
  #usage({external, disks}) {
    const charts = external ? [this.#charts.processor, this.#charts.heap] : Object.values(this.#charts);
    return html`<div class="charts">${charts.map(chart => chart.draw())}</div>
      ${disks.length ? html`<h2>${external ? 'Disks of the Kafka brokers' : 'Disks'}</h2>${table(DISK_COLUMNS, disks, {name: 'disks'})}` : nothing}`;
  }

  #nodes({nodes, partitions}) {
    return html`${nodeTable(nodes, this.#details)}
      ${partitions ? html`<p class="hint">${count(partitions.all)} partitions: ${count(partitions.lacking_replicas)} under-replicated, ${count(partitions.without_leader)} offline.</p>` : nothing}
      ${this.#moves === null ? nothing : balancing(this.#moves)}`;
  }
}
