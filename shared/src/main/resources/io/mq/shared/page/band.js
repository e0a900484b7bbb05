// The last minutes of a live cluster: who led, what broke, and how much went through.

import {Timeline} from './timeline.js';

/** The band shows at least and at most so many milliseconds. */
const SHORTEST = 60_000;
const LONGEST = 300_000;

/** Seconds of the page for all of that, and where the present stands, with room for its mark. */
const SECONDS = 15;
const PRESENT = 14.9;

/** A clock on which time passes evenly. */
class EvenClock {
  /** @param {number} begin @param {number} now both in milliseconds */
  constructor(begin, now) {
    this.span = Math.max(SHORTEST, Math.min(LONGEST, now - begin));
    this.first = now - this.span;
    this.end = SECONDS;
    this.pulses = [];
  }

  page(t) {
    return (t - this.first) / this.span * PRESENT;
  }

  run(p) {
    return this.first + p / PRESENT * this.span;
  }
}

export class Band extends Timeline {
  /**
   * @param {import('./recording.js').Recording} recording
   * @param {number} t the moment that the page shows
   * @param {number} end the present
   * @param {{names: !Object<string, string>, startedAt: number, at: number, puts: !Array<number>, gets: !Array<number>}} now
   */
  show(recording, t, end, now) {
    this.now = now;
    this.names = now.names;
    this.load(recording, new EvenClock(recording.events.length ? recording.events[0].t : end, end), end);
    this.draw(this.clock.page(t), new Set());
  }

  /** Returns the moment under a point, in milliseconds. */
  moment(x) {
    return Math.max(0, this.clock.run(this.momentAt(Math.max(x, this.left))));
  }

  /** As on the edge of a chart: a bar is ten seconds. */
  drawScale(context, to) {
    const y = this.height - 20;
    const epoch = this.now.startedAt;
    const bar = 10_000;
    context.font = `italic 400 ${this.size - 2}px ${this.font}`;
    const first = Math.floor((epoch + this.clock.run(this.from)) / bar) * bar;
    const last = epoch + this.clock.run(to);
    for (let at = first; at < last; at += bar) {
      const [x0, x1] = [at, at + bar].map((time) => Math.max(this.left, Math.min(this.width, this.x(this.clock.page(time - epoch)))));
      context.fillStyle = this.colours.ink;
      if (at / bar % 2) context.fillRect(x0, y, x1 - x0, 6);
      context.fillRect(x0, y, x1 - x0, 0.8);
      context.fillRect(x0, y + 5.4, x1 - x0, 0.8);
      if (at % 60_000 === 0 && x0 > this.left) {
        context.fillStyle = this.colours.soft;
        context.fillText(new Date(at).toTimeString().slice(0, 5), Math.min(x0, this.width - 34), y + 18);
      }
    }
  }

  drawWhole() {}

  /** Draws messages a second: an area for puts, a line for gets. */
  drawPresent(t) {
    const context = this.whole.getContext('2d');
    const height = this.whole.clientHeight;
    const {puts, gets, at} = this.now;
    const most = Math.max(10, ...puts, ...gets);
    const x = (i) => Math.max(this.left, this.x(this.clock.page(at - (puts.length - 1 - i) * 1000)));
    const y = (rate) => height - 1 - rate / most * (height - 6);
    context.clearRect(0, 0, this.width, height);
    context.fillStyle = this.colours.line;
    context.fillRect(this.left, height - 1, this.width - this.left, 1);
    context.beginPath();
    context.moveTo(x(0), height - 1);
    puts.forEach((rate, i) => context.lineTo(x(i), y(rate)));
    context.lineTo(x(puts.length - 1), height - 1);
    context.fill();
    context.beginPath();
    gets.forEach((rate, i) => context.lineTo(x(i), y(rate)));
    context.strokeStyle = this.colours.soft;
    context.lineWidth = 1.5;
    context.stroke();
    context.fillStyle = this.colours.ink;
    context.fillRect(this.x(this.clock.page(t)) - 1, 0, 2, height);
  }
}
