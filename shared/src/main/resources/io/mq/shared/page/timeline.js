// Time on paper: a lane for each node with the messages between them, and the whole run below.

import {hue} from './shapes.js';
import {isDown, search} from './recording.js';

/** Seconds of the page that the lanes show, on wide and narrow screens. */
const WIDE_SECONDS = 15;
const NARROW_SECONDS = 7;

/** Where the present stands once the lanes scroll. */
const PRESENT = 0.62;

const FAULT = /killed|loses power|stops|splits|No message|slow|hangs|still|full|fails|flips|broken|lost|breaks|one direction|gets lost/;

/** Returns the sentence of a fault in a few words. */
const fault = (says) => says.replace(/\.$/, '')
    .replace(/^No message passes from (\S+) to (\S+) any more/, '$1 → $2 cut')
    .replace(/^Messages from (\S+) to (\S+) are slow/, '$1 → $2 slow')
    .replace(/^The next message from (\S+) to (\S+) gets lost/, '$1 → $2 loses one')
    .replace(/^You ask (.*) to stand for election/, '$1 is asked')
    .replace(/^You ask the leader to /, '')
    .replace(/^The network splits.*/, 'split')
    .replace(/^All (links|faults).*/, 'mended');

/** Returns a few words for the top of the timeline, or nothing. */
function brief(event, names) {
  const {says, kind, detail} = event;
  const who = names[event.who] || event.who;
  if (says.endsWith('(start time unknown).')) return null;
  if (kind === 'violated') return {text: 'a promise breaks', rank: 0};
  if (kind === 'node' && detail.role === 'leader' && /leads term/.test(says)) return {text: `${who} leads`, rank: 1};
  if (kind === 'node' && isDown(detail.role)) {
    return {text: `${who} ${{down: 'killed', off: 'off', stopped: 'down'}[detail.role]}`, rank: 0};
  }
  if (/is back\.$/.test(says)) return {text: `${who} is back`, rank: 1};
  if (who === '!!' && says) return {text: fault(says), rank: 0};
  if (kind === 'operation' && detail.outcome === 'open' && detail.cells[0][1] === 'put') {
    return {text: `put ${detail.cells[0][2]}`, rank: 2};
  }
  return null;
}

export class Timeline {
  /** @param {!HTMLCanvasElement} lanes @param {!HTMLCanvasElement} whole */
  constructor(lanes, whole) {
    this.lanes = lanes;
    this.whole = whole;
    /** @type {!Object<string, string>} The names of the services that nodes run. */
    this.names = {};
  }

  /** Takes the colours of the current theme. */
  dress() {
    const style = getComputedStyle(document.documentElement);
    const probe = document.createElement('i');
    document.body.append(probe);
    this.colours = {};
    for (const name of ['paper', 'ink', 'soft', 'line', 'fault', 't0', 't1', 't2', 't3', 't4']) {
      probe.style.color = `var(--${name})`;
      this.colours[name] = getComputedStyle(probe).color;
    }
    probe.remove();
    this.font = style.getPropertyValue('--font');
  }

  /** Prepares a recording. */
  load(recording, clock, end) {
    this.recording = recording;
    this.clock = clock;
    this.end = end;
    this.dress();
    for (const canvas of [this.lanes, this.whole]) {
      const ratio = window.devicePixelRatio || 1;
      canvas.width = canvas.clientWidth * ratio;
      canvas.height = canvas.clientHeight * ratio;
      canvas.getContext('2d').setTransform(ratio, 0, 0, ratio, 0, 0);
    }
    this.width = this.lanes.clientWidth;
    this.height = this.lanes.clientHeight;
    this.left = Math.max(30, ...Object.values(this.names).map((name) => Math.min(name.length, 12) * 9 + 6));
    this.top = 38;
    this.lane = (this.height - this.top - 26) / Math.max(1, recording.nodes.length);
    this.size = this.height > 190 ? 16 : 14;
    this.seconds = Math.min(clock.end, this.width > 600 ? WIDE_SECONDS : NARROW_SECONDS) || 1;
    this.scale = (this.width - this.left) / this.seconds;
    this.segments = Object.fromEntries(recording.nodes.map((name) => [name, this.segmentsOf(name)]));
    this.labels = this.labelsOf();
    this.drawWhole();
  }

  /** Stretches of time in which a node keeps its role and term. */
  segmentsOf(name) {
    const segments = [];
    let last = null;
    this.recording.events.forEach((event, i) => {
      if (event.who !== name || event.kind !== 'node' || event.t > this.end) return;
      const {role, term} = this.recording.states[i].nodes[name];
      if (last && last.role === role && last.term === term) return;
      const p = this.clock.page(event.t);
      if (last) last.to = p;
      last = {role, term, t: event.t, from: p, to: this.clock.end};
      segments.push(last);
    });
    return segments;
  }

  /** Labels that do not cover each other; faults and leaders come first. */
  labelsOf() {
    const context = this.lanes.getContext('2d');
    context.font = `italic 400 ${this.size}px ${this.font}`;
    const all = [];
    for (const event of this.recording.notable) {
      const words = event.t <= this.end && brief(event, this.names);
      if (words) all.push({...words, event, p: this.clock.page(event.t), from: 0, fault: words.rank === 0 && FAULT.test(event.says)});
    }
    const taken = [];
    const kept = [];
    for (const label of all.sort((a, b) => a.rank - b.rank || a.p - b.p)) {
      const length = (context.measureText(label.text).width + 12) / this.scale;
      const from = label.from = Math.min(label.p, this.clock.end - length);
      const to = from + length;
      if (!taken.some(([a, b]) => from < b && to > a)) {
        taken.push([from, to]);
        kept.push(label);
      }
    }
    return kept.sort((a, b) => a.p - b.p);
  }

  /** Returns the first moment that the lanes show. */
  start(p) {
    return Math.max(0, Math.min(this.clock.end - this.seconds, p - this.seconds * PRESENT));
  }

  x(p) {
    return this.left + (p - this.from) * this.scale;
  }

  y(name) {
    return this.top + this.lane * (this.recording.nodes.indexOf(name) + 0.6);
  }

  /** Draws the lanes around a moment. `marked` are messages to be shown in ink. */
  draw(p, marked) {
    const context = this.lanes.getContext('2d');
    const {colours, clock} = this;
    this.from = this.start(p);
    const to = this.from + this.seconds;
    context.clearRect(0, 0, this.width, this.height);
    context.lineCap = 'butt';
    this.drawMessages(context, to, marked);
    for (const name of this.recording.nodes) this.drawLane(context, name, to);
    // What is still to come is pale.
    const now = this.x(p);
    context.globalAlpha = 0.62;
    context.fillStyle = colours.paper;
    context.fillRect(now, this.top - 8, this.width - now, this.height - this.top - 18);
    context.globalAlpha = 1;
    this.drawLabels(context, to);
    this.drawScale(context, to);
    context.fillStyle = colours.paper;
    context.fillRect(0, this.top - 10, this.left - 2, this.height);
    context.fillStyle = colours.ink;
    context.font = `800 ${this.size}px ${this.font}`;
    for (const name of this.recording.nodes) context.fillText(this.names[name] || name, 0, this.y(name) + this.size * 0.3, this.left - 4);
    context.fillRect(now - 1, this.top - 14, 2, this.height - this.top - 2);
    context.beginPath();
    context.moveTo(now - 7, this.top - 18);
    context.lineTo(now + 7, this.top - 18);
    context.lineTo(now, this.top - 7);
    context.fill();
    this.drawPresent(clock.run(p), clock.run(this.from), clock.run(to));
  }

  drawLane(context, name, to) {
    const y = this.y(name);
    for (const segment of this.segments[name]) {
      if (segment.to < this.from || segment.from > to) continue;
      const left = Math.max(this.left, this.x(segment.from));
      const right = Math.min(this.width, this.x(segment.to));
      const gone = isDown(segment.role);
      context.fillStyle = gone ? this.colours.fault : this.colours[`t${hue(segment.term)}`];
      const height = segment.role === 'leader' ? 9 : gone ? 1.6 : 3;
      if (gone) {
        for (let x = left; x < right; x += 6) context.fillRect(x, y - 1, 2.4, 2);
      } else {
        context.fillRect(left, y - height / 2, right - left, height);
      }
      if (segment.role === 'leader' && segment.from >= this.from) this.drawFlag(context, left, y, segment.term);
    }
  }

  drawFlag(context, x, y, term) {
    const text = String(term);
    context.font = `800 ${this.size - 3}px ${this.font}`;
    const width = Math.max(11, context.measureText(text).width + 5);
    context.fillStyle = this.colours[`t${hue(term)}`];
    context.beginPath();
    context.moveTo(x, y - 8);
    context.lineTo(x + width, y - 8);
    context.lineTo(x + width + 6, y);
    context.lineTo(x + width, y + 8);
    context.lineTo(x, y + 8);
    context.fill();
    context.fillStyle = hue(term) === 2 || hue(term) === 4 ? '#13242f' : this.colours.paper;
    context.fillText(text, x + 3, y + this.size * 0.28);
  }

  /** Returns the messages that the lanes show, as lines. */
  * lines(to) {
    const {recording, clock} = this;
    const first = search(recording.messages, (m) => m.t0 < clock.run(this.from) - 1000);
    const end = clock.run(to);
    for (let i = first; i < recording.messages.length && recording.messages[i].t0 <= end; i++) {
      const message = recording.messages[i];
      if (message.routine || !this.joinsLanes(message) || message.t1 > this.end) continue;
      const share = message.lost ? 0.45 : 1;
      const [x0, y0] = [this.x(clock.page(message.t0)), this.y(message.from)];
      const [x1, y1] = [this.x(clock.page(message.t1)), this.y(message.to)];
      if (x1 >= this.left) yield {message, x0, y0, x1: x0 + (x1 - x0) * share, y1: y0 + (y1 - y0) * share};
    }
  }

  joinsLanes({from, to}) {
    return this.recording.nodes.includes(from) && this.recording.nodes.includes(to);
  }

  drawMessages(context, to, marked) {
    for (const line of this.lines(to)) this.drawLine(context, line, marked.has(line.message));
  }

  drawLine(context, {message, x0, y0, x1, y1}, isMarked) {
    const carries = message.kind === 'append' || message.kind === 'message';
    context.strokeStyle = carries ? this.colours[`t${hue(message.term)}`] : this.colours.soft;
    context.lineWidth = carries ? 1.6 : 0.8;
    context.globalAlpha = carries ? 0.9 : 0.5;
    if (isMarked) {
      context.strokeStyle = this.colours.ink;
      context.lineWidth = 3.5;
      context.globalAlpha = 1;
    }
    context.beginPath();
    context.moveTo(x0, y0);
    context.lineTo(x1, y1);
    context.stroke();
    if (message.lost) {
      context.strokeStyle = this.colours.fault;
      context.globalAlpha = 1;
      context.lineWidth = 2.2;
      context.beginPath();
      context.moveTo(x1 - 4, y1 - 4);
      context.lineTo(x1 + 4, y1 + 4);
      context.moveTo(x1 + 4, y1 - 4);
      context.lineTo(x1 - 4, y1 + 4);
      context.stroke();
    }
    context.globalAlpha = 1;
  }

  drawLabels(context, to) {
    context.font = `italic 400 ${this.size}px ${this.font}`;
    for (const {text, event, p, from, fault} of this.labels) {
      if (p > to || p < this.from - 3) continue;
      const x = this.x(p);
      if (event.kind === 'violated') {
        context.fillStyle = this.colours.fault;
        context.fillRect(x - 3, 18, 6, this.height - 44);
      }
      context.fillStyle = fault ? this.colours.fault : this.colours.ink;
      context.fillText(text, this.x(from), 13);
      context.globalAlpha = 0.45;
      const lane = this.recording.nodes.includes(event.who) ? this.y(event.who) : this.top + 4;
      context.fillRect(x, 18, 1, lane - 18);
      context.globalAlpha = 1;
    }
  }

  /** As on the edge of a chart: a bar is half a millisecond; silence is a dotted line. */
  drawScale(context, to) {
    const {clock, colours} = this;
    const y = this.height - 20;
    context.font = `italic 400 ${this.size - 2}px ${this.font}`;
    const first = Math.max(1, search(clock.knots, (k) => k.p < this.from));
    for (let i = first; i < clock.knots.length && clock.knots[i - 1].p <= to; i++) {
      const [a, b] = [clock.knots[i - 1], clock.knots[i]];
      const [x0, x1] = [Math.max(this.left, this.x(a.p)), Math.min(this.width, this.x(b.p))];
      context.fillStyle = colours.ink;
      if (b.t - a.t > 5) {
        for (let x = x0 + 2; x < x1; x += 5) context.fillRect(x, y + 2.4, 1.6, 1.6);
        if (b.t - a.t > 60 && x1 - x0 > 40) {
          context.fillStyle = colours.soft;
          context.fillText(`${Math.round(b.t - a.t)} ms`, (x0 + x1) / 2 - 16, y + 18);
        }
      } else {
        context.fillRect(x0, y, x1 - x0, 0.8);
        context.fillRect(x0, y + 5.4, x1 - x0, 0.8);
        for (let half = Math.floor(a.t * 2); half < b.t * 2; half++) {
          if (half % 2) continue;
          const from = Math.max(x0, this.x(clock.page(Math.max(a.t, half / 2))));
          const until = Math.min(x1, this.x(clock.page(Math.min(b.t, (half + 1) / 2))));
          if (until > from) context.fillRect(from, y, until - from, 6);
        }
      }
    }
  }

  wholeX(t) {
    return this.left + t / this.end * (this.whole.clientWidth - this.left - 1);
  }

  /** Who led when, and where something went wrong. */
  drawWhole() {
    const context = this.whole.getContext('2d');
    const height = this.whole.clientHeight;
    context.clearRect(0, 0, this.width, height);
    context.fillStyle = this.colours.line;
    context.fillRect(this.left, height / 2 - 1, this.width - this.left, 2);
    for (const name of this.recording.nodes) {
      const segments = this.segments[name];
      segments.forEach((segment, i) => {
        if (segment.role !== 'leader') return;
        const next = segments[i + 1];
        const x = this.wholeX(segment.t);
        context.fillStyle = this.colours[`t${hue(segment.term)}`];
        context.fillRect(x, height / 2 - 4, this.wholeX(next ? next.t : this.end) - x, 8);
      });
    }
    for (const label of this.labels) {
      if (label.rank === 2) continue;
      context.fillStyle = label.fault ? this.colours.fault : this.colours.ink;
      context.fillRect(this.wholeX(label.event.t) - 1, height / 2 - 8, 2, 16);
    }
    this.picture = context.getImageData(0, 0, this.whole.width, this.whole.height);
  }

  drawPresent(t, from, to) {
    const context = this.whole.getContext('2d');
    const height = this.whole.clientHeight;
    context.putImageData(this.picture, 0, 0);
    context.strokeStyle = this.colours.soft;
    context.lineWidth = 1;
    context.strokeRect(this.wholeX(from) + 0.5, 1.5, Math.max(3, this.wholeX(to) - this.wholeX(from)), height - 3);
    context.fillStyle = this.colours.ink;
    context.beginPath();
    context.arc(this.wholeX(t), height / 2, 6, 0, 7);
    context.fill();
  }

  /** Returns the moment of the page under a point of the lanes. */
  momentAt(x) {
    return this.from + (x - this.left) / this.scale;
  }

  /** Returns the moment of the run, in milliseconds, under a point of the whole. */
  timeAt(x) {
    return Math.max(0, Math.min(1, (x - this.left) / (this.whole.clientWidth - this.left))) * this.end;
  }

  /** Returns the message whose line is at a point, if any. */
  messageAt(x, y) {
    let best = null;
    let nearest = 6;
    for (const {message, x0, y0, x1, y1} of this.lines(this.from + this.seconds)) {
      const length = Math.hypot(x1 - x0, y1 - y0) || 1;
      const along = ((x - x0) * (x1 - x0) + (y - y0) * (y1 - y0)) / length;
      const away = Math.abs((x - x0) * (y1 - y0) - (y - y0) * (x1 - x0)) / length;
      if (along >= 0 && along <= length && away < nearest) {
        nearest = away;
        best = message;
      }
    }
    return best;
  }
}
