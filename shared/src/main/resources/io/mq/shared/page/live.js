// The live view: a real cluster, as its nodes report it.

import {Band} from './band.js';
import {Recording, isDown} from './recording.js';
import {Ring} from './ring.js';
import {isMenuOpen, openMenu} from './menu.js';
import {byId, listenToTheme, showMoment, under} from './controls.js';
import {contentKey, escape, logKey} from './shapes.js';
import {linkItem, listenToRing, splitItem} from './gestures.js';

/** So many events and reasons stand beside the ring. */
const MOST_EVENTS = 8;
const MOST_REASONS = 3;
const PRE_VOTE = '“may I?” is a pre-vote: the node asks if it could win an election';
const MOST_TOPICS = 3;
const REPAIR_LABELS = {start: 'Start', resume: 'Resume', heal: 'Mend'};

/** Whoever drags to the last seconds looks at the present. */
const PRESENT_MILLIS = 2500;

/** Changes an element only if needed, so that a selection stays. A button keeps its focus. */
function fill(id, html) {
  const element = byId(id);
  if (element.filled === html) return;
  const focused = element.contains(document.activeElement) && document.activeElement;
  element.filled = html;
  element.innerHTML = html;
  const twin = focused && [...element.querySelectorAll('button')].find((button) => button.isEqualNode(focused));
  if (twin) twin.focus({preventScroll: true});
}

/** Returns a sentence of its own for each part of "No leader is possible: ...". */
function split(verdict) {
  const [head, ...rest] = verdict.replace(' and can commit', '').split(/: |, but /);
  const text = rest.join(': ');
  return [head.replace(/\.?$/, '.'), text && text[0].toUpperCase() + text.slice(1)];
}

/** Returns messages of the program without its name. */
const plain = (text) => text.replace(/^mqctl: /gm, '').trim();

class Live {
  constructor() {
    this.still = matchMedia('(prefers-reduced-motion:reduce)').matches;
    this.ring = new Ring(byId('stage'), this.still);
    this.band = new Band(byId('lanes'), byId('whole'));
    this.recording = new Recording();
    /** The moment that the reader looks back at, or nothing. */
    this.past = null;
    this.flowing = false;
    this.listen();
    const stream = new EventSource('journal');
    stream.onmessage = ({data}) => this.receive(JSON.parse(data));
    stream.onerror = () => this.disconnected();
  }

  receive({begins, journal, now}) {
    if (begins) this.recording = new Recording();
    this.recording.add(journal);
    if (!now.nodes) return;
    this.now = now;
    // An election brings many messages at once.
    if (!this.waits) requestAnimationFrame(() => this.draw());
    this.waits = true;
  }

  disconnected() {
    this.past = null;
    document.body.classList.add('broken');
    byId('says').textContent = 'mqctl ui has ended.';
    byId('why').textContent = 'The cluster may still run. Start mqctl ui again and open its new link.';
  }

  get end() {
    return Math.max(this.now.at, this.recording.end);
  }

  draw() {
    this.waits = false;
    const {recording, now, ring} = this;
    const names = `${now.nodes} ${recording.clients}`;
    if (names !== this.names) {
      this.names = names;
      this.state = null;
      ring.hasLogs = now.hasLogs;
      ring.names = now.names;
      byId('key').hidden = !now.hasLogs;
      fill('key', `<p>Log entries:${logKey()}</p><p>${contentKey()}</p><p id="asks">${PRE_VOTE}</p>`);
      ring.layout(now.nodes, recording.clients);
    }
    const t = this.past === null ? this.end : this.past;
    this.count = recording.countUpTo(t);
    const state = recording.stateAt(this.count);
    if (state !== this.state) ring.show(state, t);
    this.state = state;
    this.band.show(recording, t, this.end, now);
    this.flow();
    document.body.classList.remove('broken');
    document.body.classList.toggle('now', this.past === null);
    byId('present').hidden = this.past === null;
    if (this.past === null) this.tellPresent();
    else this.tellPast(t);
    this.showFigures(t);
  }

  /** Moves the water until it rests. */
  flow() {
    if (this.flowing) return;
    const frame = () => {
      const t = this.past === null ? this.end : this.past;
      this.flowing = this.ring.move(this.state, t, 0, this.recording, this.band.clock, this.still);
      if (this.flowing) requestAnimationFrame(frame);
    };
    frame();
  }

  nameOf(node) {
    return this.now.names[node] || node;
  }

  time(t) {
    return new Date(this.now.startedAt + t).toTimeString().slice(0, 8);
  }

  tellPresent() {
    const {verdict, reasons} = this.now;
    const [says, why] = split(verdict);
    fill('when', '');
    fill('says', escape(says));
    // Reasons that name a command are among the repairs.
    const shown = reasons.filter((reason) => !reason.includes('; mqctl ')).slice(0, MOST_REASONS);
    fill('why', escape([why, ...shown].filter(Boolean).join(' ')));
    const matters = ({says: words}) => !/ asks for (pre-)?votes/.test(words);
    fill('causes', this.recording.notable.filter(matters).slice(-MOST_EVENTS).reverse().map((event) =>
      `<li><button data-t="${event.t}"${event.who === 'you' ? ' class="you"' : ''}><time>${this.time(event.t)}</time>${escape(event.says)}</button></li>`).join(''));
    // In a low window, only the older events are cut off.
    const newest = byId('causes').querySelector('li');
    byId('causes').style.minHeight = `${newest ? newest.offsetHeight : 0}px`;
    this.offerRepairs();
  }

  tellPast(t) {
    const event = this.recording.headline(this.count);
    fill('when', `${this.time(t)}, ${Math.round((this.end - t) / 1000)} s ago`);
    fill('says', event ? escape(event.says) : 'Nothing is known of that time.');
    const gaps = t < this.now.openedAt ? 'This was before mqctl ui started, so the picture shows no logs, and only the faults that were injected with mqctl.' : '';
    fill('why', escape([event && event.why, gaps].filter(Boolean).join(' ')));
    const causes = event ? this.recording.causes(event, MOST_EVENTS / 2) : [];
    fill('causes', causes.map((cause) => `<li><button data-t="${cause.t}">${escape(cause.says)}</button></li>`).join(''));
    fill('mend', '');
  }

  /** Lists the faults as `mqctl fault list` does, with the commands that repair them. */
  offerRepairs() {
    const {repairs} = this.now;
    fill('mend', repairs.map(({words}) =>
      `<li><span></span><button data-words="${escape(JSON.stringify(words))}">${REPAIR_LABELS[words[0]]}</button></li>`).join(''));
    // The times count down, which must not replace a button in the middle of a click.
    byId('mend').querySelectorAll('span').forEach((span, i) => {
      const text = repairs[i].lines.join('\n');
      if (span.textContent !== text) span.textContent = text;
    });
  }

  showFigures(t) {
    const {puts, gets, at} = this.now;
    const rate = (rates) => rates[rates.length - 1 - Math.max(0, Math.round((at - t) / 1000))] || 0;
    const isMeasured = this.now.hasLogs && t >= this.now.openedAt;
    fill('clock', isMeasured ? `${rate(puts)}<i>puts/s</i>${rate(gets)}<i>gets/s</i>` : '');
    fill('cluster', escape(this.now.cluster));
    showMoment(t, this.end, this.time(t));
  }

  /** Looks back at a moment, or at the present again. */
  seek(t) {
    this.past = t === null || t > this.end - PRESENT_MILLIS ? null : Math.max(0, t);
    this.draw();
  }

  /** Looks back at the moment of an event, however recent it is. */
  seekEvent(t) {
    this.past = t;
    this.draw();
  }

  /** Goes to the event before or after the moment that is shown. */
  step(direction) {
    const {notable} = this.recording;
    const t = this.past === null ? this.end : this.past;
    const next = direction > 0 ? notable.find((event) => event.t > t + 1e-6) : notable.filter((event) => event.t < t - 1e-6).pop();
    if (next) this.seekEvent(next.t);
    else if (direction > 0) this.seek(null);
  }

  // What the reader does.

  /** Runs a command of mqctl. */
  async run(...words) {
    const response = await fetch('command', {
      method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify({words}),
    });
    if (!response.ok) return {status: 1, out: '', err: await response.text()};
    return response.json();
  }

  /** Runs a command and shows what it says. */
  async act(...words) {
    this.seek(null);
    byId('told').textContent = '…';
    const {out, err} = await this.run(...words);
    byId('told').textContent = words[0] === 'get' && out ? `Got “${out.replace(/\n$/, '')}”.` : plain(err + out);
  }

  split(one, other) {
    this.act('partition', `${one.join(' ')} | ${other.join(' ')}`);
  }

  nodeMenu(name, x, y) {
    const node = this.state.nodes[name];
    const paused = (this.state.impaired[name] || {}).how === 'paused';
    const item = (label, key, ...words) => ({label, key, run: () => this.act(...words)});
    const own = this.now.hasLogs;
    const items = isDown(node.role) ? [item('Start it', 'S', 'start', name)] : [
      paused ? item('Resume it', 'R', 'resume', name) : item('Pause it', 'P', 'pause', name),
      item('Kill it', 'K', 'kill', name),
      ...(own && !paused ? [item('Cut its power', 'O', 'power-loss', name)] : []),
      item('Isolate it from the others', 'C', 'isolate', name),
      splitItem(this.ring, name, x, y, (...sides) => this.split(...sides)),
      ...(own && !paused ? [
        item('Make its disk slow', 'D', 'fault', 'add', 'disk-slow', name, '--delay', '200ms'),
        node.role === 'leader' ? item('Hand over its leadership', 'H', 'transfer-leader') : item('Make it stand for election', 'E', 'elect', name),
      ] : []),
      linkItem(this.ring, name, x, y, (...all) => this.linkMenu(...all)),
    ];
    const text = node.term && !paused && !isDown(node.role) ? `${node.role === 'leader' ? 'Leads' : 'In'} term ${node.term}.` : '';
    openMenu({x, y, title: this.nameOf(name), text, items});
  }

  linkMenu(a, b, x, y) {
    const {cut, slow} = this.state;
    const item = (label, key, ...words) => ({label, key, run: () => this.act(...words)});
    const block = (from, to, ...more) => ['fault', 'add', 'block', '--from', from, '--to', to, ...more];
    const [one, other] = [a, b].map((name) => this.nameOf(name));
    const isFaulty = [...cut, ...slow].some((way) => way === `${a}>${b}` || way === `${b}>${a}`);
    openMenu({
      x, y, title: `${one} and ${other}`,
      items: [
        ...(isFaulty ? [item('Mend all links', 'M', 'heal')] : []),
        item('Cut the link', 'C', ...block(a, b, '--both')),
        item(`Cut only ${one} → ${other}`, '', ...block(a, b)),
        item(`Cut only ${other} → ${one}`, '', ...block(b, a)),
        item('Delay by 50 ms', 'D', 'fault', 'add', 'delay', '--delay', '50ms', '--from', a, '--to', b, '--both'),
      ],
    });
  }

  async clientMenu(x, y) {
    byId('told').textContent = 'Asking for the topics …';
    const {status, out, err} = await this.run('topic', 'list', '-o', 'json', '--timeout', '3s');
    byId('told').textContent = plain(err);
    if (status) return;
    const topics = JSON.parse(out).map((each) => each.topic).slice(-MOST_TOPICS);
    const put = (topic) => (text) => this.act('put', '--literal', '--', topic, text);
    openMenu({
      x, y, title: 'Be a client', input: 'hello',
      items: topics.length ? [
        ...topics.map((topic) => ({label: `Put this into ${topic}`, run: put(topic)})),
        ...topics.map((topic) => ({label: `Get a message from ${topic}`, run: () => this.act('get', '--', topic)})),
      ] : [{label: 'Put this into a new topic, orders', run: (text) => this.run('topic', 'create', 'orders').then(() => put('orders')(text))}],
    });
  }

  async runMenu(x, y) {
    const {runs} = await (await fetch('runs')).json();
    openMenu({
      x, y, title: 'Chaos runs', text: runs.length ? '' : 'There are none yet: mqctl chaos run makes them.',
      items: runs.map(({name, verdict}) => ({label: name, key: verdict, run: () => open(`runs/${name}`, '_blank', 'noopener')})),
    });
  }

  listen() {
    listenToRing(this.ring, {
      node: (...all) => this.nodeMenu(...all),
      link: (...all) => this.linkMenu(...all),
      client: (...all) => this.clientMenu(...all),
      split: (...sides) => this.split(...sides),
    });
    byId('client').onclick = () => this.clientMenu(...under('client'));
    byId('runs').onclick = () => this.runMenu(...under('runs'));
    byId('present').onclick = () => this.seek(null);
    listenToTheme(() => this.draw());
    byId('causes').onclick = (event) => {
      const button = event.target.closest('button');
      if (button) this.seekEvent(Number(button.dataset.t));
    };
    byId('mend').onclick = (event) => {
      const {words} = event.target.dataset;
      if (words) this.act(...JSON.parse(words));
    };
    this.listenToTime();
    addEventListener('keydown', (event) => this.key(event));
    addEventListener('resize', () => {
      this.names = '';
      if (this.now) this.draw();
    });
  }

  listenToTime() {
    const time = byId('time');
    const look = (event) => this.seek(this.band.moment(event.clientX - time.getBoundingClientRect().x));
    time.onpointerdown = (event) => {
      // The browser cancels a touch that scrolls the page.
      const {past} = this;
      time.onpointercancel = () => {
        time.onpointermove = null;
        this.seek(past);
      };
      time.setPointerCapture(event.pointerId);
      time.onpointermove = look;
      look(event);
    };
    time.onpointerup = () => time.onpointermove = null;
  }

  key(event) {
    if (event.ctrlKey || event.metaKey || event.altKey || isMenuOpen() || !this.now) return;
    if (event.key === 'Escape') this.seek(null);
    else if (event.key === 'ArrowLeft') this.step(-1);
    else if (event.key === 'ArrowRight') this.step(1);
    else return;
    event.preventDefault();
  }
}

Object.assign(window, {live: new Live()});
