// Plays a recording: the ring, the timeline, the words, and the controls between them.

import {Clock, SECONDS_PER_MILLI} from './clock.js';
import {Ring} from './ring.js';
import {Timeline} from './timeline.js';
import {byId, showMoment, showPlaying} from './controls.js';
import {escape, logKey} from './shapes.js';
import {isMenuOpen} from './menu.js';

/** Time slows down while the pointer is on a message. */
const HOVER_PACE = 0.12;

/** @typedef {{when: string, says: string, why: string}} Caption */

/** What is said before the first event. */
const START = {when: '', says: 'The nodes start.', why: ''};

export class Player {
  /** @param {() => void} onRest called when time has stopped or jumped */
  constructor(onRest) {
    this.onRest = onRest;
    this.still = matchMedia('(prefers-reduced-motion:reduce)').matches;
    this.ring = new Ring(byId('stage'), this.still);
    this.timeline = new Timeline(byId('lanes'), byId('whole'));
    this.p = 0;
    this.t = 0;
    this.playing = false;
    this.pace = 1;
    this.hovering = false;
    /** The message or event that the words explain instead of the present. */
    this.selected = null;
    this.shown = -1;
    this.stop = Infinity;
    /** @type {() => ?Caption} Supplies words for the present, to be shown instead of those of the last event. */
    this.narrator = () => null;
    this.listen();
    showPlaying(false);
    let last = 0;
    const frame = (now) => {
      const passed = Math.min(0.05, (now - last) / 1000);
      last = now;
      if (this.recording) this.tick(passed);
      requestAnimationFrame(frame);
    };
    requestAnimationFrame(frame);
  }

  /** Shows a recording up to `end` milliseconds, at the moment that is shown now. */
  load(recording, end) {
    this.recording = recording;
    this.end = end;
    this.clock = new Clock(recording, end);
    this.layout();
    this.seek(Math.min(this.t, end));
  }

  layout() {
    if (!this.recording) return;
    this.ring.layout(this.recording.nodes, this.recording.clients);
    this.timeline.load(this.recording, this.clock, this.end);
    this.shown = -1;
    this.draw(true);
  }

  tick(seconds) {
    if (this.playing && !isMenuOpen()) {
      this.p += seconds * this.pace * (this.hovering ? HOVER_PACE : 1);
      const stop = Math.min(this.stop, this.clock.end);
      this.p = Math.min(this.p, stop);
      this.t = this.clock.run(this.p);
      this.draw(false);
      if (this.p === stop) this.play(false);
    } else if (this.flowing) {
      this.draw(false);
    }
  }

  draw(jump) {
    const count = this.recording.countUpTo(this.t + 1e-7);
    const state = this.recording.stateAt(count);
    if (count !== this.shown) {
      this.shown = count;
      if (state !== this.state || jump) this.ring.show(state, this.t);
      this.state = state;
      this.tell();
    }
    this.flowing = this.ring.move(state, this.t, this.p, this.recording, this.clock, jump);
    this.timeline.draw(this.p, this.marked || new Set());
    this.showClock();
  }

  showClock() {
    const [whole, part] = (this.t / 1000).toFixed(6).split('.');
    byId('clock').innerHTML = `${whole}.${part.slice(0, 3)}<i>${part.slice(3)} s</i>`;
    const silence = this.clock.silence(this.p);
    byId('rate').textContent = silence ? `${Math.round(silence)} ms pass`
        : `a millisecond takes ${(SECONDS_PER_MILLI / this.pace).toFixed(1)} s`;
    showMoment(this.t, this.end);
  }

  /** Says what happens now, or explains what was selected. */
  tell() {
    const caption = this.selected ? null : this.narrator();
    const event = caption ? null : this.selected || this.recording.headline(this.shown);
    if (!event) {
      this.say(caption || START);
    } else if (event !== this.told) {
      this.say({when: this.selected ? 'Why?' : '', says: event.says, why: event.why}, event);
    }
  }

  /**
   * Shows words, and the causes of the event that they describe, if any.
   * @param {Caption} caption
   */
  say({when, says, why}, event = null) {
    this.told = event;
    for (const [id, text] of Object.entries({when, says, why})) {
      // A screen reader would repeat a text that is set again.
      if (byId(id).textContent !== text) byId(id).textContent = text;
    }
    const causes = event ? this.recording.causes(event, 4) : [];
    byId('causes').innerHTML = causes.length
        ? `<li><small>because</small></li>${causes.map((cause) => `<li><button data-event="${cause.id}">${escape(cause.says)}</button></li>`).join('')}` : '';
    this.mark();
    document.body.classList.toggle('broken', event?.kind === 'violated');
  }

  /** Marks the messages that led to the selected event. */
  mark() {
    this.marked = new Set();
    for (let event = this.selected; event; event = this.recording.events[event.cause - 1]) {
      const message = this.recording.byEvent.get(event.id);
      if (message) this.marked.add(message);
    }
    this.ring.select(this.selected && this.recording.byEvent.get(this.selected.id));
  }

  /** Explains an event, and stops time. */
  select(event) {
    this.play(false);
    this.selected = event;
    this.told = null;
    if (event) {
      const message = this.recording.byEvent.get(event.id);
      const isThere = message && this.t >= message.t0 && this.t <= message.t1;
      if (!isThere) this.seek(message ? (message.t0 + Math.min(message.t1, this.end)) / 2 : event.t, true);
    }
    this.tell();
    this.draw(true);
  }

  deselect() {
    if (this.selected) {
      this.selected = null;
      this.told = null;
      this.shown = -1;
      this.draw(false);
    }
  }

  /** Goes to a moment of the run, in milliseconds. */
  seek(t, keepsSelection) {
    if (!keepsSelection) this.selected = null;
    this.t = Math.max(0, Math.min(this.end, t));
    this.p = this.clock.page(this.t);
    this.shown = -1;
    this.told = null;
    this.draw(true);
    this.onRest();
  }

  play(on) {
    this.playing = on;
    if (on && this.selected) this.deselect();
    showPlaying(on);
    byId('says').setAttribute('aria-live', on ? 'off' : 'polite');
    if (!on) this.onRest();
  }

  toggle() {
    this.stop = Infinity;
    if (this.t >= this.end) this.seek(0);
    this.play(!this.playing);
  }

  /** Goes to the next or previous moment at which something happened. */
  step(direction) {
    this.play(false);
    const {events} = this.recording;
    const matters = (event) => event.t <= this.end && event.kind !== 'waits' && event.kind !== ''
        && !(this.recording.byEvent.get(event.id) || this.recording.byEvent.get(event.cause) || {}).routine;
    let at = this.recording.countUpTo(this.t + 1e-7) + (direction > 0 ? 0 : -1);
    while (events[at] && (!matters(events[at]) || Math.abs(events[at].t - this.t) < 1e-6)) at += direction;
    if (events[at]) this.seek(events[at].t);
    else if (direction < 0) this.seek(0);
  }

  listen() {
    byId('play').onclick = () => this.toggle();
    byId('back').onclick = () => this.step(-1);
    byId('forward').onclick = () => this.step(1);
    byId('pace').oninput = (event) => this.pace = 2 ** event.target.value;
    byId('causes').onclick = (event) => {
      const id = event.target.dataset.event;
      if (id) this.select(this.recording.events[id - 1]);
    };
    this.listenToTime();
    let resizing = 0;
    addEventListener('resize', () => {
      clearTimeout(resizing);
      resizing = setTimeout(() => this.layout(), 60);
    });
    byId('key').innerHTML = logKey();
  }

  listenToTime() {
    const lanes = byId('lanes');
    const whole = byId('whole').parentElement;
    drag(whole, (x) => this.seek(this.timeline.timeAt(x)), (x) => this.seek(this.timeline.timeAt(x)), this);
    let from = 0;
    drag(lanes, (x, moved) => {
      if (!moved) from = this.p;
      else this.seek(this.clock.run(from - moved / this.timeline.scale));
    }, (x, y) => {
      const message = this.timeline.messageAt(x, y);
      if (message) this.select(message.event);
      else this.seek(this.clock.run(this.timeline.momentAt(x)));
    }, this);
    whole.onkeydown = (event) => {
      const steps = {PageUp: 5000, PageDown: -5000, ArrowUp: 1000, ArrowDown: -1000};
      if (event.key in steps) this.seek(this.t + steps[event.key]);
      else if (event.key === 'Home') this.seek(0);
      else if (event.key === 'End') this.seek(this.end);
      else return;
      event.preventDefault();
    };
  }
}

/** Tells a drag, with the distance from where it began, from a tap. */
function drag(element, move, tap, player) {
  element.onpointerdown = (event) => {
    player.play(false);
    element.setPointerCapture(event.pointerId);
    const box = element.getBoundingClientRect();
    let moved = 0;
    move(event.clientX - box.x, 0);
    element.onpointermove = (next) => {
      const distance = next.clientX - event.clientX;
      if (moved || Math.abs(distance) > 4) move(next.clientX - box.x, moved = distance || 0.01);
    };
    // The browser cancels a touch that scrolls the page.
    element.onpointercancel = () => element.onpointermove = element.onpointerup = null;
    element.onpointerup = () => {
      element.onpointermove = element.onpointerup = null;
      if (!moved) tap(event.clientX - box.x, event.clientY - box.y);
    };
  };
}
