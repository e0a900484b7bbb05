// The time of a chaos run: a part of it in detail, and the whole below.

import {Timeline} from './timeline.js';
import {search} from './recording.js';
import {hue} from './shapes.js';

const FAULT_ROWS = 2;
const FAULT_ROW = 21;
const LANE = 24;

/** Between higher lanes, the lines of messages are steep enough to follow. */
const MESSAGE_LANE = 42;

/** More lines are a blur, or have no room for their types. */
const MOST_LINES = 500;
const MOST_NAMES = 60;
const BAR_ROW = 22;
const BAR_ROWS = 5;
const BAND = BAR_ROW * BAR_ROWS;
const SCALE = 30;

/** Syncs are counted in periods of so many milliseconds. */
const SYNC_PERIOD = 100;

/** Room at the right for the mark of the present. */
const EDGE = 8;

/** The drain may take this share of the time in which the clients work. */
const DRAIN_SHARE = 0.06;

/** Latencies, in milliseconds, between which operations are drawn. */
const FASTEST = 0.3;
const SLOWEST = 20000;

/** Outcomes of operations. */
const OK = 0;
const REFUSED = 1;
const UNKNOWN = 2;

/** Time passes evenly while the clients work; what follows is folded. All in milliseconds. */
export class RunClock {
  constructor(workload, end) {
    this.workload = workload;
    this.fold = end > workload ? Math.min(1, workload * DRAIN_SHARE / (end - workload)) : 1;
    this.end = this.page(end);
    /** The ring draws heartbeats as pulses; reports have none. */
    this.pulses = [];
  }

  page(t) {
    return t <= this.workload ? t : this.workload + (t - this.workload) * this.fold;
  }

  run(p) {
    return p <= this.workload ? p : this.workload + (p - this.workload) / this.fold;
  }
}

/** Returns what was injected, with its end and a row in which it meets no other. */
function faultsOf(recording, end) {
  const faults = new Map();
  const rows = new Array(FAULT_ROWS).fill(0);
  for (const event of recording.events) {
    if (event.who !== '!!' || event.kind) continue;
    const begun = faults.get(event.cause);
    if (begun) {
      begun.to = event.t;
      rows[begun.row] = event.t;
    } else {
      const row = Math.max(0, rows.findIndex((free) => free <= event.t));
      rows[row] = Infinity;
      faults.set(event.id, {says: event.says, from: event.t, to: end, row});
    }
  }
  return [...faults.values()];
}

/** Returns the operations of clients that a recording has, by their beginnings. */
function operationsOf(recording) {
  const operations = new Map();
  for (const {kind, detail, who, t, says} of recording.events) {
    if (kind !== 'operation') continue;
    const {from} = operations.get(detail.number) || {from: t};
    const [, what, text] = detail.cells[0];
    operations.set(detail.number, {who, what, text, outcome: detail.outcome, from, to: t, says});
  }
  return [...operations.values()];
}

function words({who, what, text, outcome, says}) {
  if (what === 'note') return says.replace(/ on \S+: ok$/, '');
  if (outcome === 'failed') return `${who} ${what} refused`;
  if (outcome === 'unknown') return `${who} ${what}${text && ` ${text}`}, no answer`;
  return what === 'put' ? `${who} put ${text}` : text === 'empty' ? `${who} found it empty` : `${who} got ${text}`;
}

export class RunTimeline extends Timeline {
  /** @param {{operations: !Array, findings: !Array, workload: number, names: !Object<string, string>,
   *   syncs: !Object<string, !Array<!Array<number>>>}} run */
  constructor(lanes, whole, run) {
    super(lanes, whole);
    this.run = run;
  }

  load(recording, clock, end) {
    this.faults = faultsOf(recording, end);
    this.operations = operationsOf(recording);
    this.lane = recording.messages.length ? MESSAGE_LANE : LANE;
    const {lane} = this;
    const lanesHeight = recording.nodes.length * lane;
    const top = FAULT_ROWS * FAULT_ROW + (recording.messages.length ? lane : 0);
    this.lanes.style.height = `${top + lanesHeight + BAND + SCALE + 14}px`;
    super.load(recording, clock, end);
    const longest = Math.max(0, ...Object.values(this.run.names).map((name) => name.length));
    this.left = Math.max(46, Math.min(this.width / 4, longest * this.size * 0.6 + 8));
    this.width -= EDGE;
    this.top = top;
    this.lane = lane;
    this.band = this.top + lanesHeight + 14;
    this.drawWhole();
  }

  /** Shows a period of the page's time. */
  view(from, to) {
    const width = Math.min(this.clock.end, Math.max(to - from, 2));
    this.from = Math.max(0, Math.min(from, this.clock.end - width));
    this.to = this.from + width;
    this.seconds = width;
    this.scale = (this.width - this.left) / width;
    this.spots = [];
    const {recording} = this;
    const context = this.lanes.getContext('2d');
    context.clearRect(0, 0, this.width + EDGE, this.height);
    this.drawFaults(context);
    if (recording.messages.length) this.drawClientLane(context);
    this.drawNodes(context);
    if (this.operations.length) this.drawOperations(context);
    else this.drawLoad(context);
    this.drawScale(context);
    this.detail = context.getImageData(0, 0, this.lanes.width, this.lanes.height);
  }

  /** Returns whether few enough messages are in view to draw each. */
  hasLines() {
    const {clock, recording: {messages}} = this;
    const before = (p) => search(messages, ({t0}) => t0 < clock.run(p));
    return before(this.to) - before(this.from) <= MOST_LINES;
  }

  /** Clients and services share the lane above the nodes. */
  joinsLanes() {
    return true;
  }

  drawClientLane(context) {
    const y = this.y('');
    const hasLines = this.hasLines();
    if (hasLines) {
      this.drawMessages(context, this.to, new Set());
      this.drawTypes(context);
    }
    context.font = `italic 400 ${this.size - 2}px ${this.font}`;
    context.fillStyle = this.colours.soft;
    context.fillRect(this.left, y, this.width - this.left, 0.8);
    context.fillText('clients', 0, y + 4);
    if (!hasLines) context.fillText('Zoom in (+) to see the messages.', this.left + 6, y + 18);
  }

  /** Writes the types of messages beside their lines, in the gap next to the sender. */
  drawTypes(context) {
    const lines = [...this.lines(this.to)];
    if (lines.length > MOST_NAMES) return;
    const taken = [];
    context.font = `italic 400 ${this.size - 2}px ${this.font}`;
    context.fillStyle = this.colours.ink;
    for (const {message, x0, y0, x1, y1} of lines) {
      const share = this.lane / 2 / Math.abs(y1 - y0);
      const [text] = message.cells.map((cell) => cell.text);
      const x = x0 + (x1 - x0) * share + 6;
      const y = y0 + (y1 - y0) * share + 5;
      const end = x + context.measureText(text).width + 6;
      if (x < this.left || end > this.width || taken.some((other) => Math.abs(other.y - y) < 9 && x < other.end && end > other.x)) continue;
      taken.push({x, y, end});
      context.fillText(text, x, y);
    }
  }

  /** Draws the present, and the message that the reader has stopped at. */
  draw(p, message) {
    const context = this.lanes.getContext('2d');
    context.putImageData(this.detail, 0, 0);
    const line = message && [...this.lines(this.to)].find((each) => each.message === message);
    if (line) this.drawLine(context, line, true);
    const x = this.x(p);
    context.fillStyle = this.colours.ink;
    const top = FAULT_ROWS * FAULT_ROW;
    context.fillRect(x - 1, top - 6, 2, this.band - top);
    context.globalAlpha = 0.3;
    context.fillRect(x - 1, this.band - 6, 2, BAND + 6);
    context.globalAlpha = 1;
    context.beginPath();
    context.moveTo(x - 7, top - 12);
    context.lineTo(x + 7, top - 12);
    context.lineTo(x, top - 1);
    context.fill();
    this.drawPresent(p);
  }

  /** Returns the part of a period that is in view, as x and width, or nothing. */
  clip(from, to, least) {
    const [a, b] = [this.clock.page(from), this.clock.page(to)];
    if (b < this.from || a > this.to) return null;
    const left = Math.max(this.left, this.x(a));
    return [left, Math.max(least, Math.min(this.width, this.x(b)) - left)];
  }

  drawFaults(context) {
    context.font = `italic 400 ${this.size}px ${this.font}`;
    context.fillStyle = this.colours.fault;
    for (const {says, from, to, row} of this.faults) {
      const part = this.clip(from, to, 3);
      if (!part) continue;
      const [x, width] = part;
      const y = row * FAULT_ROW;
      context.globalAlpha = 0.08;
      context.fillRect(x, y, width, this.height - SCALE - y);
      context.globalAlpha = 1;
      context.fillRect(x, y + FAULT_ROW - 5, width, 3);
      const next = this.faults.find((other) => other.row === row && other.from >= to);
      const room = (next ? this.x(this.clock.page(next.from)) : this.width) - x - 8;
      const text = says.replace(/\.$/, '');
      if (context.measureText(text).width < room) context.fillText(text, x, y + FAULT_ROW - 8);
      this.spots.push({x, width, y, height: FAULT_ROW, text: says});
    }
  }

  /** Flags wait until all lanes are there. */
  drawFlag(context, x, y, term) {
    if (term) this.flags.push({x, y, term});
  }

  drawNodes(context) {
    this.flags = [];
    for (const name of this.recording.nodes) {
      this.drawLane(context, name, this.to);
      this.drawSyncs(context, name);
      const leads = this.segments[name].find(({role, from, to}) => role === 'leader' && from < this.from && to > this.from);
      if (leads) this.drawFlag(context, this.left, this.y(name), leads.term);
      context.fillStyle = this.colours.ink;
      context.font = `800 ${this.size}px ${this.font}`;
      context.fillText(this.run.names[name] || name, 0, this.y(name) + this.size * 0.3, this.left - 4);
    }
    let last = {};
    for (const flag of this.flags) {
      if (flag.y === last.y && flag.x - last.x < 22) continue;
      super.drawFlag(context, flag.x, flag.y, flag.term);
      last = flag;
    }
  }

  /** Below the lane of a node, a tick for each period in which it synced; more syncs make it longer. */
  drawSyncs(context, name) {
    const y = this.y(name) + 6;
    context.fillStyle = this.colours.soft;
    for (const [from, count] of this.run.syncs[name] || []) {
      const part = this.clip(from, from + SYNC_PERIOD * 0.7, 1);
      if (!part) continue;
      const [x, width] = part;
      context.fillRect(x, y, width, Math.min(9, 3 + Math.log2(count)));
      this.spots.push({x, width, y, height: 9, text: `${name} synced ${count === 1 ? 'once' : `${count} times`} in ${SYNC_PERIOD} ms.`});
    }
  }

  /** The operations of a finding, each with its words, in rows without overlaps. */
  drawOperations(context) {
    context.font = `500 ${this.size}px ${this.font}`;
    context.lineWidth = 1.6;
    const placed = [];
    // The last ones prove the finding, so they come first; those without an answer come where there is room.
    const isUnknown = ({outcome}) => outcome === 'unknown';
    for (const operation of [...this.operations].sort((a, b) => Number(isUnknown(a)) - Number(isUnknown(b)) || b.from - a.from)) {
      const bar = this.place(context, operation, isUnknown(operation));
      if (!bar) continue;
      const isTaken = (row) => placed.some((other) => other.row === row && bar.from < other.to + 4 && bar.to > other.from - 4);
      let row = BAR_ROWS - 1;
      while (row >= 0 && isTaken(row)) row--;
      if (row >= 0) placed.push({...bar, row, operation});
    }
    const first = Math.min(...placed.map(({row}) => row));
    for (const bar of placed) this.drawOperation(context, bar, this.band + (bar.row - first) * BAR_ROW);
  }

  /** Returns where an operation and its words have room, or nothing if it is out of view. */
  place(context, operation, isUnknown) {
    const part = this.clip(operation.from, operation.to, 5);
    if (!part) return null;
    let text = words(operation);
    // Beside a bar in the middle, half of the width is left. The mouse shows the rest of the text.
    const room = Math.max(part[1], (this.width - this.left - part[1]) / 2) - 14;
    while (text.length > 2 && context.measureText(text).width > room) text = `${text.slice(0, Math.floor(text.length * 0.9) - 1)}…`;
    const needs = context.measureText(text).width + 14;
    const [x, width] = isUnknown ? [Math.min(part[0], this.width - needs), needs] : part;
    if (needs <= width) return {x, width, from: x, to: x + width, text, textX: x + 7, isInside: true};
    return x + width + needs > this.width
        ? {x, width, from: x - needs, to: x + width, text, textX: x - needs + 7, isInside: false}
        : {x, width, from: x, to: x + width + needs, text, textX: x + width + 6, isInside: false};
  }

  /** What was put is solid, what was got has an outline. */
  drawOperation(context, {operation, x, width, text, textX, isInside}, y) {
    const {outcome, what, says} = operation;
    const isSolid = outcome === 'ok' && what !== 'get';
    context.strokeStyle = outcome === 'unknown' ? this.colours.fault : this.colours.ink;
    context.fillStyle = isSolid ? this.colours.ink : this.colours.paper;
    context.setLineDash(outcome === 'unknown' ? [4, 4] : []);
    context.beginPath();
    context.roundRect(x + 0.8, y + 1.8, Math.max(3, width - 1.6), BAR_ROW - 4, 3);
    context.fill();
    context.stroke();
    context.setLineDash([]);
    context.fillStyle = isSolid && isInside ? this.colours.paper : this.colours.ink;
    context.fillText(text, textX, y + BAR_ROW * 0.72);
    this.spots.push({x, width, y, height: BAR_ROW, text: says});
  }

  latencyY(millis) {
    const share = Math.log(Math.max(FASTEST, Math.min(SLOWEST, millis)) / FASTEST) / Math.log(SLOWEST / FASTEST);
    return this.band + BAND - 4 - share * (BAND - 8);
  }

  /** How long the clients waited for each answer. */
  drawLoad(context) {
    context.font = `italic 400 ${this.size - 2}px ${this.font}`;
    for (const [millis, name] of [[1, '1 ms'], [10, '10 ms'], [100, '100 ms'], [1000, '1 s'], [10000, '10 s']]) {
      context.fillStyle = this.colours.line;
      context.fillRect(this.left, this.latencyY(millis), this.width - this.left, 1);
      context.fillStyle = this.colours.soft;
      context.fillText(name, 0, this.latencyY(millis) + 4);
    }
    for (const [from, took, outcome] of this.run.operations) {
      const p = this.clock.page(from);
      if (p < this.from || p > this.to) continue;
      context.globalAlpha = outcome === REFUSED ? 0.35 : 0.6;
      context.fillStyle = outcome === UNKNOWN ? this.colours.fault : outcome === OK ? this.colours.ink : this.colours.soft;
      if (outcome === UNKNOWN) context.fillRect(this.x(p), this.band - 8, 1.6, 8);
      else context.fillRect(this.x(p) - 1, this.latencyY(took) - 1, 2.4, 2.4);
    }
    context.globalAlpha = 1;
  }

  /** As on the edge of a chart. */
  drawScale(context) {
    const y = this.height - SCALE + 4;
    const clock = this.clock;
    const [first, last] = [clock.run(this.from), clock.run(Math.min(this.to, clock.workload))];
    const rough = 80 / this.scale;
    const power = 10 ** Math.floor(Math.log10(rough));
    const step = [1, 2, 5, 10].find((factor) => factor * power >= rough) * power;
    context.font = `italic 400 ${this.size - 1}px ${this.font}`;
    context.fillStyle = this.colours.ink;
    context.fillRect(this.left, y, this.width - this.left, 0.8);
    context.fillRect(this.left, y + 5.4, this.width - this.left, 0.8);
    const drain = Math.max(this.left, this.x(clock.workload));
    const digits = Math.max(0, 3 - Math.floor(Math.log10(step) + 1e-9));
    for (let i = Math.floor(first / step); i * step < last; i++) {
      const x = this.x(clock.page(i * step));
      const end = this.x(clock.page(Math.min(last, (i + 0.5) * step)));
      if (end > this.left) context.fillRect(Math.max(x, this.left), y, end - Math.max(x, this.left), 6);
      if (x >= this.left && x < Math.min(drain, this.width) - 40) context.fillText(`${(i * step / 1000).toFixed(digits)} s`, x, y + 21);
    }
    if (drain < this.width) {
      context.clearRect(drain, y - 1, this.width - drain, SCALE);
      for (let x = drain + 3; x < this.width; x += 5) context.fillRect(x, y + 2.4, 1.6, 1.6);
      context.fillStyle = this.colours.soft;
      if (this.width - drain > 36) context.fillText('drain', drain + 3, y + 21);
    }
  }

  wholeX(t) {
    return this.left + this.clock.page(t) / this.clock.end * (this.width - this.left);
  }

  timeAt(x) {
    const share = (x - this.left) / (this.width - this.left);
    return this.clock.run(Math.max(0, Math.min(1, share)) * this.clock.end);
  }

  /** Faults, leaders and answers of the whole run. */
  drawWhole() {
    const context = this.whole.getContext('2d');
    const height = this.whole.clientHeight;
    const width = this.whole.clientWidth;
    context.clearRect(0, 0, width, height);
    context.fillStyle = this.colours.fault;
    for (const {from, to, row} of this.faults) {
      const x = this.wholeX(from);
      context.fillRect(x, 3 + row * 5, Math.max(2, this.wholeX(to) - x), 3);
      context.globalAlpha = 0.08;
      context.fillRect(x, 3, Math.max(2, this.wholeX(to) - x), height - 3);
      context.globalAlpha = 1;
    }
    context.font = `800 ${this.size - 3}px ${this.font}`;
    this.drawLeaders(context);
    this.drawAnswers(context, width, height);
    this.picture = context.getImageData(0, 0, this.whole.width, this.whole.height);
  }

  /** Who led when. While two lead at the same time, the later one is below the other. */
  drawLeaders(context) {
    const x = (p) => this.wholeX(this.clock.run(p));
    const fill = ({term}) => this.colours[`t${hue(term)}`];
    const all = this.recording.nodes.flatMap((name) =>
      this.segments[name].filter(({role}) => role === 'leader').map((segment) => ({...segment, name})));
    all.sort((a, b) => a.from - b.from).forEach((leader, i) => {
      const {name, term, from, to} = leader;
      context.fillStyle = fill(leader);
      context.fillRect(x(from), 14, Math.max(1, x(to) - x(from) - 1), 14);
      let alone = from;
      for (const earlier of all.slice(0, i).filter((other) => other.to > from)) {
        context.fillStyle = fill(earlier);
        context.fillRect(x(from), 14, x(Math.min(earlier.to, to)) - x(from), 7);
        alone = Math.max(alone, Math.min(earlier.to, to));
      }
      const end = Math.min(to, i + 1 < all.length ? all[i + 1].from : to);
      context.fillStyle = hue(term) === 2 || hue(term) === 4 ? '#13242f' : this.colours.paper;
      if (x(end) - x(alone) > 22) context.fillText(name, x(alone) + 4, 25);
    });
  }

  /** Operations as bars: answered, refused, and without an answer on top. */
  drawAnswers(context, width, height) {
    const step = 3;
    const bars = Array.from({length: Math.ceil((width - this.left) / step)}, () => [0, 0, 0]);
    for (const [from, , outcome] of this.run.operations) {
      const bar = bars[Math.floor((this.wholeX(from) - this.left) / step)];
      if (bar && from <= this.run.workload) bar[outcome]++;
    }
    const scale = (height - 33) / Math.max(1, ...bars.map(([ok, refused, unknown]) => ok + refused + unknown));
    const colours = [this.colours.soft, this.colours.line, this.colours.fault];
    bars.forEach((bar, i) => {
      let y = height;
      bar.forEach((count, outcome) => {
        y -= count * scale;
        context.fillStyle = colours[outcome];
        context.fillRect(this.left + i * step, y, step - 1, count * scale);
      });
    });
  }

  drawPresent(p) {
    const context = this.whole.getContext('2d');
    const height = this.whole.clientHeight;
    const x = (moment) => this.wholeX(this.clock.run(moment));
    context.putImageData(this.picture, 0, 0);
    context.strokeStyle = this.colours.ink;
    context.lineWidth = 1.4;
    context.strokeRect(x(this.from) - 0.5, 1, Math.max(5, x(this.to) - x(this.from)), height - 2);
    context.fillStyle = this.colours.ink;
    context.fillRect(x(p) - 1, 0, 2, height);
  }

  /** Returns what is drawn at a point of the lanes, as a sentence. */
  textAt(x, y) {
    const spot = this.spots.find((each) => x >= each.x - 3 && x <= each.x + each.width + 3 && y >= each.y && y < each.y + each.height);
    if (spot || this.operations.length || y < this.band - 8) return spot ? spot.text : '';
    let best = '';
    let nearest = 8;
    for (const [from, took, outcome, says] of this.run.operations) {
      const away = Math.hypot(this.x(this.clock.page(from)) - x, (outcome === UNKNOWN ? this.band - 4 : this.latencyY(took)) - y);
      if (away < nearest) {
        nearest = away;
        best = outcome === UNKNOWN ? says : `${says}, after ${took.toFixed(took < 10 ? 1 : 0)} ms`;
      }
    }
    return best;
  }
}
