// The report of a chaos run: what went wrong, and the cluster at any moment.

import {Recording, search} from './recording.js';
import {LogPanel} from './logPanel.js';
import {Ring} from './ring.js';
import {RunClock, RunTimeline} from './runTimeline.js';
import {byId, listenToTheme, showMoment, showPlaying, showTip} from './controls.js';
import {drawCycle} from './cycle.js';
import {escape} from './shapes.js';

/** Playing passes through the period in view in this time. */
const VIEW_SECONDS = 14;

/** A fault that began so long before a finding belongs to its close-up. */
const CAUSE_MILLIS = 2500;

/** The times of the events are rounded by less than this. */
const ROUNDING_MILLIS = 0.01;

/** Steps from message to message need a view of so few milliseconds. */
const STEP_MILLIS = 60;

/** A lost message is shown with its cross, others halfway. */
const middle = ({t0, t1, lost}) => lost ? t1 + 1e-6 : (t0 + t1) / 2;

/** Returns the client that sends or gets a message, if one does. Services have a dash in their names. */
const clientOf = ({w, to}) => [w, to].find((name) => !/^n\d+$|-/.test(name));

const WHOLE = {kind: 'the whole run', operations: [], says: '', cycle: [], members: {}};

/** Long times are easier to read in seconds. */
const inSeconds = (text) => text.replace(/\b(\d{4,}(?:\.\d+)?) ms/g, (all, millis) => `${(millis / 1000).toFixed(3)} s`);

/** Names such as n1 stay as they are. */
const capital = (text) => /^[a-z]+\d/.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1);

const sentence = (text) => text && `${capital(inSeconds(text)).replace(/\.$/, '')}.`;

/** Operations begin with the name of a client. */
const told = ({kind, says}) => kind === 'operation' ? inSeconds(says) : sentence(says);

class Report {
  constructor() {
    this.run = JSON.parse(byId('data').textContent);
    this.journal = JSON.parse(byId('journal').textContent);
    this.findings = [...this.run.findings, WHOLE];
    this.clock = new RunClock(this.run.workload, this.run.end);
    this.ring = new Ring(byId('stage'), matchMedia('(prefers-reduced-motion:reduce)').matches);
    this.ring.hasLogs = false;
    this.ring.names = this.run.names;
    this.timeline = new RunTimeline(byId('lanes'), byId('whole'), this.run);
    this.logs = new LogPanel(this.run.log, (millis) => this.seek(millis));
    this.showRecord();
    this.listen();
    this.listenToTime();
    this.play(false);
    this.select(0);
  }

  showRecord() {
    const {run} = this;
    const {title: says, detail: why} = run.headline;
    document.title = `${says} ${run.name}`;
    byId('run').textContent = run.name;
    byId('says').textContent = says;
    byId('why').textContent = sentence(why);
    document.body.classList.toggle('broken', run.verdict === 'VIOLATION');
    byId('counts').innerHTML = Object.entries(run.counts).map(([name, count]) =>
      `<div><dt>${escape(name)}</dt><dd>${count.toLocaleString('en')}</dd></div>`).join('');
    const {events, notes} = run.told || {events: [], notes: []};
    byId('to-story').hidden = byId('happened').hidden = !events.length;
    byId('told').textContent = [...events.map(({clock, lines}) => `${clock} ${lines.join(`\n${' '.repeat(clock.length + 1)}`)}`), '', ...notes].join('\n');
    byId('to-errors').hidden = byId('logged').hidden = !run.errors.length;
    byId('errors').textContent = run.errors.join('\n');
    byId('to-output').hidden = byId('tests').hidden = !run.output.length;
    byId('output').textContent = run.output.join('\n');
    byId('to-aftermath').hidden = byId('aftermath').hidden = !run.story.length;
    byId('story').textContent = run.story.join('\n');
    byId('kept').hidden = !run.dataCommand;
    byId('data-command').textContent = run.dataCommand;
    byId('to-states').hidden = byId('reported').hidden = !run.states.length;
    byId('states').textContent = run.states.join('\n');
    byId('untested').hidden = !run.untested.length;
    byId('not-tested').textContent = run.untested.join('\n');
    byId('version').hidden = !run.version;
    byId('version').textContent = `Version of the system: ${run.version}`;
    byId('command').textContent = run.command;
    byId('schedule').textContent = run.schedule;
    const [messages, all] = run.messages;
    byId('sampled').textContent = [
      Object.keys(run.syncs).length ? 'Ticks below the line of a node are its fsyncs.' : '',
      run.sampled > 1 ? `The timeline shows one in ${run.sampled} operations.` : '',
      messages < all ? `Of ${all.toLocaleString('en')} messages, the page has the ${messages.toLocaleString('en')} nearest to ${
        run.findings.length ? 'the findings' : 'the faults'}; logs/messages.jsonl has all.` : '',
    ].join(' ');
  }

  /** Shows the close-up of a finding. */
  select(index) {
    this.finding = this.findings[index];
    const own = new Set(this.finding.operations);
    const clients = new Set(this.journal.events.filter((e) => e.k === 'operation' && own.has(e.number)).map(({w}) => w));
    const isForeign = (e) => e.k === 'operation' ? !own.has(e.number)
        : e.k === 'message' ? this.finding !== WHOLE && clientOf(e) && !clients.has(clientOf(e))
        : e.k === 'violated' && e.promise !== this.finding.kind;
    this.recording = new Recording();
    this.recording.add({
      texts: this.journal.texts,
      events: this.journal.events.map((e) => isForeign(e) ? {i: e.i, t: e.t, w: ''} : e),
    });
    this.happened = this.recording.notable.filter(({kind}) => kind !== 'violated');
    this.moments = [
      ...this.happened.map((event) => ({t: event.t, message: null})),
      ...this.recording.messages.map((message) => ({t: middle(message), message})),
    ].sort((a, b) => a.t - b.t);
    document.body.classList.toggle('evidence', this.recording.nodes.length < 2 || this.finding.cycle.length > 0);
    this.layout();
    const at = this.recording.violation ? this.recording.violation.t : 0;
    const [begun, to] = this.period(at);
    // The last run of a test may fail a minute after the fault that it is about.
    const fault = this.finding === WHOLE ? 0 : this.run.faultTime;
    const from = fault ? Math.min(begun, fault - ROUNDING_MILLIS) : begun;
    this.steps = this.happened.filter(({t}) => t >= from && t <= to);
    this.showFindings();
    this.view(from, to);
    this.seek(fault ? fault + ROUNDING_MILLIS : at);
  }

  /** Returns when the events of a finding began, and the moment at which it was certain or a little later. */
  period(at) {
    const {finding, recording, run} = this;
    if (finding === WHOLE) return [0, run.end];
    const times = recording.events.filter(({kind}) => kind === 'operation').map(({t}) => t);
    const [from, to] = times.length ? [Math.min(...times), at] : [at - CAUSE_MILLIS, at + 1000];
    const causes = this.timeline.faults.filter((fault) => fault.from < from && fault.from > from - CAUSE_MILLIS);
    return [Math.max(0, causes.length ? causes[causes.length - 1].from : from), Math.min(to, run.end)];
  }

  /** Shows a period with some room around it. */
  view(from, to) {
    const [a, b] = [this.clock.page(from), this.clock.page(to)];
    const room = this.finding === WHOLE ? 0 : Math.max(b - a, 20);
    this.timeline.view(a - room * 0.08, b + room * 0.3);
  }

  showFindings() {
    byId('findings').innerHTML = this.findings.map((finding, i) => {
      const isOpen = finding === this.finding;
      const steps = this.steps.map((event) =>
        `<li><button data-step="${event.id}"${event.who === '!!' ? ' class="fault"' : ''}><i>${(event.t / 1000).toFixed(3)}</i><span>${escape(told(event))}</span></button></li>`);
      return `<button data-finding="${i}" aria-expanded="${isOpen}"${finding === WHOLE ? ' class="calm"' : ''}>${escape(finding.kind)}${
        finding.topic ? ` <i>in ${escape(finding.topic)}</i>` : ''}</button>${
        isOpen ? `<div class="closeup">${finding.says ? `<p>${escape(sentence(finding.says))}</p>` : ''}${drawCycle(finding.cycle, finding.members)}<ol>${steps.join('')}</ol></div>` : ''}`;
    }).join('');
  }

  layout() {
    this.ring.layout(this.recording.nodes, this.recording.clients);
    // Nothing can be done to the nodes of a run that is over.
    for (const element of byId('stage').querySelectorAll('[tabindex]')) {
      for (const name of ['tabindex', 'role', 'aria-haspopup']) element.removeAttribute(name);
    }
    this.timeline.load(this.recording, this.clock, this.run.end);
    this.state = null;
  }

  /** Goes to a moment of the run, in milliseconds. */
  seek(t) {
    this.t = Math.max(0, Math.min(this.run.end, t));
    const {clock, recording, ring, timeline} = this;
    const p = clock.page(this.t);
    const count = recording.countUpTo(this.t + 1e-7);
    const state = recording.stateAt(count);
    const isFirst = !this.state;
    if (state !== this.state) ring.show(state, this.t);
    this.state = state;
    this.flows = ring.move(state, this.t, p, recording, clock, isFirst);
    if (p < timeline.from || p > timeline.to) {
      const width = timeline.to - timeline.from;
      timeline.view(p - width / 2, p + width / 2);
    }
    this.logs.follow(this.t);
    const told = this.messageNow();
    timeline.draw(p, told);
    this.tellMoment(this.happened[search(this.happened, ({id}) => id <= count) - 1], isFirst);
    ring.select(told);
    if (told) {
      byId('now').textContent = told.event.says;
      this.told = null;
    }
    this.animate();
  }

  tellMoment(event, isFirst) {
    byId('clock').innerHTML = `${(this.t / 1000).toFixed(3)}<i>s</i>`;
    if (event !== this.told) {
      this.told = event;
      byId('now').textContent = event ? told(event) : 'The run begins.';
      for (const button of byId('findings').querySelectorAll('[data-step]')) {
        const isNow = !!event && Number(button.dataset.step) === event.id;
        button.toggleAttribute('aria-current', isNow);
        if (isNow && !isFirst) button.scrollIntoView({block: 'nearest'});
      }
    }
    showMoment(this.t, this.run.end);
  }

  /** Returns the message that the reader has stopped at, if any. */
  messageNow() {
    const {message, t} = this.moments[search(this.moments, (moment) => moment.t <= this.t + 1e-9) - 1] || {message: null, t: 0};
    return message && !this.playing && this.t - t < 1e-6 ? message : null;
  }

  /** Draws frames for as long as something moves. */
  animate() {
    if (this.frame || !(this.playing || this.flows)) return;
    const before = performance.now();
    this.frame = requestAnimationFrame((now) => {
      this.frame = 0;
      const {from, to} = this.timeline;
      const passed = this.playing ? Math.max(0, now - before) / 1000 / VIEW_SECONDS * (to - from) : 0;
      const p = this.clock.page(this.t) + passed;
      if (p >= this.clock.end) this.play(false);
      this.seek(passed ? this.clock.run(p) : this.t);
    });
  }

  play(on) {
    this.playing = on;
    showPlaying(on);
    if (on && this.t >= this.run.end) this.t = 0;
    if (on) this.animate();
  }

  /** Goes to the next or previous event. */
  step(direction) {
    this.play(false);
    const at = search(this.moments, ({t}) => direction > 0 ? t <= this.t + 1e-6 : t < this.t - 1e-6);
    const next = this.moments[direction > 0 ? at : at - 1];
    if (!next) return;
    const {timeline} = this;
    if (next.message && !timeline.hasLines()) {
      const p = this.clock.page(next.t);
      timeline.view(p - STEP_MILLIS / 3, p + STEP_MILLIS * 2 / 3);
    }
    this.seek(next.t);
  }

  /** Shows more or less time around a moment of the page. */
  zoom(factor, p = this.clock.page(this.t)) {
    const {from, to} = this.timeline;
    this.timeline.view(p - (p - from) * factor, p + (to - p) * factor);
    this.seek(this.t);
  }

  listen() {
    byId('play').onclick = () => this.play(!this.playing);
    byId('back').onclick = () => this.step(-1);
    byId('forward').onclick = () => this.step(1);
    byId('wider').onclick = () => this.zoom(2);
    byId('closer').onclick = () => this.zoom(0.5);
    listenToTheme(() => this.draw());
    byId('findings').onclick = (event) => {
      const {finding, step} = (event.target.closest('button') || event.target).dataset;
      this.play(false);
      if (finding) {
        this.select(Number(finding));
        byId('findings').querySelector(`[data-finding="${finding}"]`).focus();
      } else if (step) {
        this.seek(this.recording.events[step - 1].t);
        if (!document.body.classList.contains('evidence')) byId('stage').scrollIntoView({block: 'nearest'});
      }
    };
    addEventListener('keydown', (event) => this.key(event));
    addEventListener('resize', () => this.draw());
    document.fonts.ready.then(() => this.draw());
  }

  /** Redraws everything after a change of size or colours. */
  draw() {
    const {from, to} = this.timeline;
    this.layout();
    this.timeline.view(from, to);
    this.seek(this.t);
  }

  listenToTime() {
    const lanes = byId('lanes');
    const whole = byId('whole').parentElement;
    const scrub = (element, timeAt) => {
      element.onpointerdown = (event) => {
        this.play(false);
        element.setPointerCapture(event.pointerId);
        this.seek(timeAt(event.offsetX));
      };
      element.onpointermove = (event) => {
        if (event.buttons) this.seek(timeAt(event.offsetX));
        showTip(event.buttons || element !== lanes ? '' : inSeconds(this.textAt(event.offsetX, event.offsetY)), event);
      };
      element.onpointerleave = () => showTip('');
    };
    const stage = byId('stage');
    stage.onpointermove = (event) => {
      const group = event.target.closest('.message');
      showTip(group ? group.message.event.says : '', event);
    };
    stage.onpointerleave = () => showTip('');
    scrub(lanes, (x) => this.clock.run(this.timeline.momentAt(x)));
    scrub(whole, (x) => this.timeline.timeAt(x));
    lanes.onwheel = (event) => {
      if (!event.ctrlKey && !event.shiftKey) return; // The page scrolls.
      event.preventDefault();
      this.zoom(1.002 ** event.deltaY, this.timeline.momentAt(event.offsetX));
    };
  }

  textAt(x, y) {
    const message = this.timeline.hasLines() && this.timeline.messageAt(x, y);
    return message ? message.event.says : this.timeline.textAt(x, y);
  }

  key(event) {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target === byId('filter')) return;
    const actions = {
      ArrowRight: () => this.step(1), ArrowLeft: () => this.step(-1), Home: () => this.seek(0), End: () => this.seek(this.run.end),
      '+': () => this.zoom(0.5), '-': () => this.zoom(2), Escape: () => this.select(this.findings.length - 1),
    };
    if (event.key === ' ' && !/BUTTON|SUMMARY/.test(event.target.tagName)) this.play(!this.playing);
    else if (this.findings[event.key - 1]) this.select(event.key - 1);
    else if (actions[event.key]) actions[event.key]();
    else return;
    event.preventDefault();
  }
}

Object.assign(window, {report: new Report()});
