// The cluster: nodes in a ring with their logs, clients in the middle, messages on their way.

import {isDown, search} from './recording.js';
import {DURABLE, SAFE, WRITTEN, clientCell, colours, escape, logCell, lostShape, messageShape} from './shapes.js';

const SLOTS = 6;
const CLIENT_SLOTS = 4;
const MOST_CLIENTS = 3;
const QUEUE_CHARACTERS = 24;

/** How long a lost message stays, and how long a pulse flies, in seconds of the page. */
const LOST_SECONDS = 1.4;
const PULSE_SECONDS = 0.7;

/** The longest election timeout, for the arc around a node. */
const TIMEOUT_MILLIS = 600;

const SVG = 'http://www.w3.org/2000/svg';

/** Longer names get smaller letters, so that they fit into the disc of a node. */
const DISC_LETTERS = 3.6;

/** The radius of a node on a small stage. Nodes do not shrink with the stage below that, or their logs could not be read. */
const SMALL_RADIUS = 23;

/** What a node is doing, in two or three words. */
export function label(node, impaired, t) {
  if (node.role === 'down') return 'killed';
  if (node.role === 'off') return 'without power';
  if (node.role === 'stopped') return 'down';
  if (impaired && impaired.until > t) return impaired.how === 'stall' ? 'paused' : impaired.how.replace('-', ' ');
  if (node.membership === 'removed') return 'removed';
  if (!node.role) return 'runs';
  if (node.role === 'leader') return node.term ? `leads term ${node.term}` : 'leads';
  if (node.role === 'candidate') return `wants term ${node.term}`;
  if (node.role === 'pre-candidate') return 'may I?';
  if (node.membership === 'learner') return `learns from ${node.leader || 'nobody'}`;
  if (node.leader) return `follows ${node.leader}`;
  return node.vote ? `voted for ${node.vote}` : 'waits';
}

/** Returns the first messages in the queue of a node, as many as have room below its log. */
function queueOf(node) {
  if (node.applied < 0) return 'queue unknown';
  const all = `queue ${node.queue.join(' ') || 'empty'}`;
  return all.length > QUEUE_CHARACTERS ? `${all.slice(0, all.lastIndexOf(' ', QUEUE_CHARACTERS))} …` : all;
}

export class Ring {
  /**
   * @param {any} stage the element to draw in
   * @param {boolean} still whether the reader prefers no motion
   */
  constructor(stage, still) {
    this.stage = stage;
    this.still = still;
    /** Whether the nodes tell what is in their logs and queues. */
    this.hasLogs = true;
    /** @type {!Object<string, string>} The names of the services that nodes run, if users know them by those. */
    this.names = {};
    this.places = {};
    this.frames = {};
    this.flying = new Map();
    this.reach = {};
    this.waterTerm = 0;
    this.waterDrawn = '';
  }

  /** How far the middle of a node with its log is below that of its disc, in radii. */
  get sink() {
    return this.hasLogs ? 0.85 : 0.35;
  }

  /** Sets the sizes of nodes, log entries and text. Returns the room that a node needs above and below its middle. */
  scale(wide, r) {
    this.wide = wide;
    this.r = r;
    this.cell = r * 0.61;
    this.text = wide ? Math.max(15, r * 0.43) : 13;
    const shore = r * 2.05 + (wide ? 31 : 16) / 2 + 3;
    return {above: Math.max(r * 1.25 + (wide ? 24 : 14), shore - r * this.sink), below: Math.max(this.depth, shore + r * this.sink)};
  }

  /** How far the words and the log of a node reach below the middle of its disc. */
  get depth() {
    return this.r * 1.2 + this.text + 8 + (this.hasLogs ? this.cell + this.text : 0);
  }

  /** Returns the height at which small nodes, one above the other at the side of the ring, just keep clear of each other. */
  leastHeight(small, lowest) {
    const {above, below} = this.scale(false, small);
    const node = small * 1.25 + this.depth + 8;
    // Fewer nodes need as much as five, because the clients stand between them.
    const ry = node / (2 * Math.sin(Math.PI / Math.max(5, this.nodes.length)));
    return Math.ceil(above + below + ry * (1 + lowest));
  }

  /** Places nodes and clients for the size of the stage. Tells the style sheet in `--ring` how high the stage must be. */
  layout(nodes, clients) {
    this.nodes = nodes;
    this.clients = clients.filter((name) => !/^(end|idle|lend)/.test(name));
    const crowd = Math.min(1, 5 / Math.max(1, nodes.length));
    const small = SMALL_RADIUS * Math.max(0.8, crowd);
    const lowest = nodes.length % 2 ? Math.cos(Math.PI / nodes.length) : 1;
    this.stage.style.setProperty('--ring', `${this.leastHeight(small, lowest)}px`);
    const width = this.stage.clientWidth;
    const height = this.stage.clientHeight;
    const fitting = Math.min(56, height / (this.hasLogs ? 17 : 13), width / 18);
    const wide = width > 480 && fitting >= SMALL_RADIUS;
    const r = wide ? fitting * Math.max(0.72, crowd) : small;
    const {above, below} = this.scale(wide, r);
    const rx0 = (width / 2 - Math.max(r * 2, this.cell * 3.4) - (this.wide ? 22 : 9)) / 0.951;
    const ry = Math.min((height - above - below) / (1 + lowest), rx0 * 1.25);
    const rx = Math.min(rx0, ry * 1.5);
    const x = width / 2;
    const y = (height + above - below) / 2 + ry * (1 - lowest) / 2;
    this.middle = {x, y: y + (nodes.length % 2 ? ry * 0.14 : 0)};
    nodes.forEach((node, i) => {
      const angle = (2 * Math.PI * i) / nodes.length - Math.PI / 2;
      this.places[node] = {x: x + rx * Math.cos(angle), y: y + ry * Math.sin(angle)};
    });
    this.clients.forEach((client) => this.places[client] = this.middle);
    const focused = Object.keys(this.frames).find((node) => this.frames[node] === document.activeElement);
    this.stage.innerHTML = `<svg role="group" aria-label="The cluster"><g class="water"></g><g>${
      this.pairs().map(([a, b]) => this.linkShape(a, b)).join('')}</g><g class="line"></g>${
      nodes.map((node) => this.nodeFrame(node)).join('')}<g class="clients" tabindex="0" role="button" aria-haspopup="menu" aria-label="Be a client"></g><g class="messages"></g></svg>`;
    const find = (selector) => this.stage.querySelector(selector);
    this.water = find('.water');
    this.messageLayer = find('.messages');
    this.clientLayer = find('.clients');
    this.line = find('.line');
    this.frames = Object.fromEntries(nodes.map((node) => [node, find(`[data-node="${node}"]`)]));
    this.links = Object.fromEntries(this.pairs().map(([a, b]) => [`${a} ${b}`, find(`[data-link="${a} ${b}"]`)]));
    this.frames[focused]?.focus({preventScroll: true});
    this.flying.clear();
    this.waterDrawn = '';
    this.clientsDrawn = '';
  }

  pairs() {
    return this.nodes.flatMap((a, i) => this.nodes.slice(i + 1).map((b) => [a, b]));
  }

  /** A link that would cross the middle bends around it. */
  curve(from, to) {
    const [a, b] = [this.places[from], this.places[to]];
    const x = (a.x + b.x) / 2;
    const y = (a.y + b.y) / 2;
    const near = Math.hypot(x - this.middle.x, y - this.middle.y) < this.r * 1.2;
    const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
    const bend = near ? this.r * 3.4 : 0;
    return {x: x - (b.y - a.y) / length * bend, y: y + (b.x - a.x) / length * bend};
  }

  linkShape(a, b) {
    const [p, q, c] = [this.places[a], this.places[b], this.curve(a, b)];
    const path = `M${p.x} ${p.y}Q${c.x} ${c.y} ${q.x} ${q.y}`;
    return `<path class="link-hit" data-link="${a} ${b}" d="${path}"/><path class="link" d="${path}"/>`;
  }

  nodeFrame(node) {
    const {x, y} = this.places[node];
    const at = `cx="${x}" cy="${y}"`;
    return `<g class="node" tabindex="0" role="button" aria-haspopup="menu" data-node="${node}"><g class="look"></g><circle class="timer" ${at} r="${
      this.r + 7}" pathLength="100" transform="rotate(-90 ${x} ${y})"/><circle class="hit" ${at} r="${this.r + 12}"/></g>`;
  }

  /** The place of a log entry; all logs are aligned. */
  slot(node, index) {
    const {x, y} = this.places[node];
    const at = Math.max(0, Math.min(SLOTS - 1, index - this.first));
    return {x: x + (at - (SLOTS - 1) / 2) * (this.cell + 2), y: y + this.r * 1.2 + this.text + 4 + this.cell / 2};
  }

  /** Draws nodes, links and clients. */
  show(state, t) {
    const ends = Object.values(state.nodes).map((node) => node.start + node.log.length);
    this.first = Math.max(1, Math.max(0, ...ends) - SLOTS + 1);
    for (const name of this.nodes) this.showNode(name, state, t);
    for (const [a, b] of this.pairs()) {
      const link = this.links[`${a} ${b}`].nextElementSibling;
      link.style.display = state.nodes[a] && state.nodes[b] ? '' : 'none';
      const cut = [`${a}>${b}`, `${b}>${a}`].filter((way) => state.cut.includes(way)).length;
      const slow = [`${a}>${b}`, `${b}>${a}`].some((way) => state.slow.includes(way));
      link.setAttribute('class', `link${cut === 2 ? ' cut' : cut ? ' half' : ''}${slow ? ' slow' : ''}`);
    }
    this.showClients(state);
  }

  showNode(name, state, t) {
    const frame = this.frames[name];
    const node = state.nodes[name];
    const impaired = state.impaired[name];
    frame.style.display = node ? '' : 'none';
    if (!node) return;
    const {x, y} = this.places[name];
    const {r, text} = this;
    const down = isDown(node.role);
    const leads = node.role === 'leader';
    const asks = node.role.endsWith('candidate');
    const words = label(node, impaired, t);
    const shown = this.names[name] || name;
    const size = r * 0.86 * Math.min(1, DISC_LETTERS / shown.length);
    frame.setAttribute('aria-label', `${shown}, ${words}${node.term ? `, term ${node.term}` : ''}${this.hasLogs ? `, ${queueOf(node)}` : ''}`);
    const line = down ? 'var(--fault)' : asks ? 'var(--ink)' : 'var(--c)';
    // The disc hides the links behind it, also that of a node that is down.
    let drawing = `<circle cx="${x}" cy="${y}" r="${r}" style="fill:var(--paper)"/><g style="${
      colours(node.term)}" opacity="${down ? 0.6 : 1}"><circle cx="${x}" cy="${y}" r="${r}" style="fill:${leads ? 'var(--c)' : 'var(--paper)'};stroke:${line};stroke-width:${leads ? 0 : 3};${down ? 'stroke-dasharray:3 5' : ''}"/>`;
    if (leads && node.term) {
      const z = r * 0.72;
      // On a small stage, a high flag would reach into the queue of the node above.
      const left = x + r * (this.wide ? 0.68 : 0.88);
      const middle = y - r * (this.wide ? 1.32 : 0.86);
      drawing += `<path d="M${left} ${middle - z / 2}V${y - r * (this.wide ? 0.6 : 0.4)}" style="stroke:var(--c);stroke-width:3.5;stroke-linecap:round"/>${
        logCell(left + z / 2, middle, {kind: 'term', term: node.term, text: ''}, SAFE, z)}`;
    }
    drawing += `<text x="${x}" y="${y + size * 0.3}" text-anchor="middle" style="font-size:${size}px;font-weight:800;fill:${
      leads ? 'var(--o)' : down ? 'var(--soft)' : 'var(--ink)'}">${escape(shown)}</text></g>`;
    const wrong = down || (impaired && impaired.until > t) || node.membership === 'removed';
    drawing += `<text class="note" x="${x}" y="${y + r * 1.2 + text * 0.8}" text-anchor="middle" style="font-size:${text}px;${
      wrong ? 'fill:var(--fault)' : ''}">${escape(words)}</text><g opacity="${down ? 0.5 : 1}">${this.strip(name, node)}</g>`;
    frame.firstElementChild.innerHTML = drawing;
  }

  strip(name, node) {
    if (!this.hasLogs) return '';
    const z = this.cell;
    let strip = '';
    for (let i = 0; i < SLOTS && node.applied >= 0; i++) {
      const index = this.first + i;
      const cell = node.log[index - node.start - 1];
      const {x, y} = this.slot(name, index);
      if (cell) {
        strip += logCell(x, y, cell, index <= node.commit ? SAFE : index <= node.durable ? DURABLE : WRITTEN, z);
      } else {
        strip += `<rect x="${x - z / 2 + 0.5}" y="${y - z / 2 + 0.5}" width="${z - 1}" height="${z - 1}" rx="3" class="${
          index <= node.start ? 'compacted' : 'free'}"/>`;
      }
    }
    const {x, y} = this.slot(name, this.first);
    return `${strip}<text class="note" x="${x - z / 2}" y="${y + z / 2 + this.text}" style="font-size:${this.text * 0.9}px;fill:var(--soft)">${escape(queueOf(node))}</text>`;
  }

  showClients(state) {
    const z = this.cell;
    const active = this.clients.filter((name) => state.clients[name])
        .sort((a, b) => this.recency(state, b) - this.recency(state, a));
    const shown = active.slice(0, this.hasLogs ? MOST_CLIENTS : 2 * MOST_CLIENTS).sort();
    const step = z * 1.35 + (shown.length > 1 ? 0 : 4);
    // Beside logs, a note such as the creation of a topic is a dot, as it is there.
    const brief = ({cell, ...rest}) => ({...rest, cell: this.hasLogs && cell.kind === 'note' ? {...cell, text: ''} : cell});
    const longest = Math.max(0, ...shown.flatMap((name) => state.clients[name].map((each) => brief(each).cell.text.length)));
    const width = longest > 2 ? Math.min(longest, 12) * z * 0.33 + z * 0.5 : z;
    const most = this.hasLogs ? CLIENT_SLOTS : Math.max(1, ...shown.map((name) => Math.min(CLIENT_SLOTS, state.clients[name].length)));
    let drawing = '';
    shown.forEach((name, row) => {
      const y = this.middle.y + (row - (shown.length - 1) / 2) * step;
      const operations = state.clients[name].slice(-CLIENT_SLOTS);
      const left = this.middle.x - ((most - 1) / 2) * (width + 2);
      this.places[name] = {x: left + (operations.length - 1) * (width + 2), y};
      drawing += `<text class="note" x="${left - width / 2 - z * 0.25}" y="${y + this.text * 0.3}" text-anchor="end" style="font-size:${this.text}px">${escape(name)}</text>`;
      operations.forEach((operation, i) => drawing += clientCell(left + i * (width + 2), y, brief(operation), z, width));
    });
    // Redrawn only if needed: a click is lost if the element is replaced meanwhile.
    if (drawing !== this.clientsDrawn) this.clientLayer.innerHTML = this.clientsDrawn = drawing;
  }

  recency(state, name) {
    const operations = state.clients[name];
    const last = operations[operations.length - 1];
    return last.number + (last.outcome === 'open' ? 1e9 : 0);
  }

  /** Draws what changes in every frame. Returns whether the water still moves. */
  move(state, t, p, recording, clock, jump) {
    for (const name of this.nodes) this.showTimer(name, state.nodes[name], t);
    this.fly(t, p, recording, clock);
    return this.flood(state, jump || this.still);
  }

  showTimer(name, node, t) {
    const timer = this.frames[name].children[1];
    const left = node && node.role !== 'leader' && !isDown(node.role) ? Math.max(0, Math.min(1, (node.until - t) / TIMEOUT_MILLIS)) : 0;
    const length = (left * 100).toFixed(1);
    if (timer.dataset.left !== length) {
      timer.dataset.left = length;
      timer.style.strokeDasharray = `${length} 200`;
      timer.style.opacity = left ? 1 : 0;
    }
  }

  /** The water around a leader: everybody who follows it or has voted for it. */
  flood(state, jump) {
    const nodes = state.nodes;
    const top = this.nodes.filter((name) => nodes[name] && /^(leader|candidate)$/.test(nodes[name].role))
        .sort((a, b) => nodes[b].term - nodes[a].term)[0];
    let moving = false;
    for (const name of this.nodes) {
      const node = nodes[name];
      const inside = top && node && !isDown(node.role) && node.term === nodes[top].term
          && (name === top || node.leader === top || node.vote === top) ? 1 : 0;
      const now = this.reach[name] || 0;
      this.reach[name] = jump || Math.abs(inside - now) < 0.01 ? inside : now + (inside - now) * 0.12;
      moving = moving || this.reach[name] !== inside;
    }
    if (top) this.waterTerm = nodes[top].term;
    this.drawWater();
    return moving;
  }

  drawWater() {
    const reach = this.nodes.map((name) => this.reach[name]);
    const sum = reach.reduce((a, b) => a + b, 0);
    const key = `${reach.map((v) => v.toFixed(3))} ${this.waterTerm}`;
    if (key === this.waterDrawn) return;
    this.waterDrawn = key;
    if (sum < 0.02) {
      this.water.innerHTML = '';
      return;
    }
    // Whoever is outside is drawn in to the middle: of the ring, or of the few that are inside.
    const share = Math.max(0, Math.min(1, (sum - 1) / 2));
    const centre = (axis) => {
      const own = this.nodes.reduce((total, name, i) => total + this.places[name][axis] * reach[i], 0) / sum;
      return own + (this.middle[axis] - own) * share;
    };
    const [x, y] = [centre('x'), centre('y')];
    const shore = this.nodes.map((name, i) => {
      const place = this.places[name];
      return `${x + (place.x - x) * reach[i]} ${y + (place.y - y) * reach[i] + this.r * this.sink + i * 0.1}`;
    }).join('L');
    const size = this.r * 4.1;
    const edge = this.wide ? 31 : 16;
    const mix = (percent) => `color-mix(in srgb,var(--c) ${percent}%,var(--paper))`;
    const band = (width, percent) =>
      `<path d="M${shore}Z" style="fill:${mix(percent)};stroke:${mix(percent)};stroke-width:${width};stroke-linejoin:round;stroke-linecap:round"/>`;
    this.water.setAttribute('style', `${colours(this.waterTerm)};opacity:${Math.min(1, Math.max(...reach) * 1.4)}`);
    this.water.innerHTML = band(size + edge + 3, 32) + band(size + edge, 5) + band(size + 2, 38) + band(size - 1, 12);
  }

  fly(t, p, recording, clock) {
    const alive = new Set();
    // Slow links keep messages for long.
    const first = search(recording.messages, (message) => message.t0 < t - 1000);
    for (let i = first; i < recording.messages.length && recording.messages[i].t0 <= t; i++) {
      const message = recording.messages[i];
      if (message.routine) continue;
      const since = message.lost ? p - clock.page(message.t1) : 0;
      if (t < message.t1 || (message.lost && since < LOST_SECONDS)) {
        alive.add(message);
        this.place(message, Math.min(1, (t - message.t0) / (message.t1 - message.t0)), message.lost && t >= message.t1);
      }
    }
    const [from, to] = [p - PULSE_SECONDS, p].map((end) => search(clock.pulses, (pulse) => pulse.p <= end));
    for (const pulse of clock.pulses.slice(from, to)) {
      alive.add(pulse.message);
      this.place(pulse.message, (p - pulse.p) / PULSE_SECONDS, false);
    }
    for (const [message, group] of this.flying) {
      if (!alive.has(message)) {
        group.remove();
        this.flying.delete(message);
      }
    }
  }

  place(message, share, lost) {
    let group = this.flying.get(message);
    if (!group) {
      group = this.release(message);
      if (!group) return;
    }
    const at = message.lost ? Math.min(share, 1) * 0.45 : this.still ? 0.5 : share;
    const head = group.way(at);
    const tail = group.way(this.still ? 0 : Math.max(0, at - 0.26));
    const length = Math.hypot(head.x - tail.x, head.y - tail.y) || 1;
    const i = (head.y - tail.y) / length * 6;
    const j = (tail.x - head.x) / length * 6;
    group.firstChild.setAttribute('d', `M${tail.x} ${tail.y}L${head.x + i} ${head.y + j}L${head.x - i} ${head.y - j}Z`);
    group.lastChild.setAttribute('transform', `translate(${head.x} ${head.y})`);
    if (lost && !group.lost) {
      group.lost = true;
      group.lastChild.innerHTML = `${lostShape(message, this.wide ? this.r / 38 : 0.65, this.cell, this.text)}<circle r="20" fill="transparent"/>`;
    }
  }

  release(message) {
    if (!this.places[message.from] || !this.places[message.to]) return null;
    /** @type {any} */
    const group = document.createElementNS(SVG, 'g');
    const inked = /vote|request|response/.test(message.kind);
    group.setAttribute('class', `message${message.routine ? ' pulse' : ''}`);
    group.setAttribute('style', colours(message.term));
    if (!message.routine) {
      group.setAttribute('tabindex', '0');
      group.setAttribute('role', 'button');
      group.setAttribute('aria-label', message.event.says);
    }
    group.innerHTML = `<path class="tail" style="fill:${inked ? 'var(--ink)' : 'var(--c)'}"/><g>${
      messageShape(message, this.wide ? this.r / 38 : 0.75, this.cell)}<circle r="20" fill="transparent"/></g>`;
    group.way = this.way(message);
    group.message = message;
    this.messageLayer.append(group);
    this.flying.set(message, group);
    return group;
  }

  /** Messages keep to the right, so that question and answer do not meet. */
  way(message) {
    const carries = message.kind === 'append' && message.cells.length;
    const from = carries ? this.slot(message.from, message.after + 1) : this.places[message.from];
    const to = carries ? this.slot(message.to, message.after + 1) : this.places[message.to];
    const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
    const isNode = (name) => this.nodes.includes(name);
    const gap = (name) => carries || !isNode(name) ? 0 : (this.r + 6) / length;
    const bend = Math.min(34, length * 0.1);
    const middle = isNode(message.from) && isNode(message.to) ? this.curve(...[message.from, message.to].sort())
        : {x: (from.x + to.x) / 2, y: (from.y + to.y) / 2};
    const x = middle.x - (to.y - from.y) / length * bend;
    const y = middle.y + (to.x - from.x) / length * bend;
    const [start, end] = [gap(message.from), 1 - gap(message.to)];
    return (share) => {
      const u = start + share * (end - start);
      const v = 1 - u;
      return {x: v * v * from.x + 2 * u * v * x + u * u * to.x, y: v * v * from.y + 2 * u * v * y + u * u * to.y};
    };
  }

  /** Marks the message that the words are about. */
  select(message) {
    for (const [other, group] of this.flying) group.classList.toggle('selected', other === message);
    if (message && this.flying.has(message)) this.messageLayer.append(this.flying.get(message));
  }

  /** Draws the line with which the reader splits the cluster. */
  drawLine(from, to) {
    this.line.innerHTML = to ? `<path d="M${from.x} ${from.y}L${to.x} ${to.y}"/>` : '';
  }

  /** Returns the nodes on one side of a line, and those on the other. */
  sides(from, to) {
    const one = this.nodes.filter((name) => {
      const place = this.places[name];
      return (to.x - from.x) * (place.y - from.y) - (to.y - from.y) * (place.x - from.x) > 0;
    });
    return [one, this.nodes.filter((name) => !one.includes(name))];
  }
}
