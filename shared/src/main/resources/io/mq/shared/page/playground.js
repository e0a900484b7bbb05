// The playground: real nodes in a simulated world, which the reader can break.

import {Player} from './player.js';
import {Recording} from './recording.js';
import {closeMenu, isMenuOpen, openMenu} from './menu.js';
import {STORIES} from './stories.js';
import {byId, listenToTheme, showTip, under} from './controls.js';
import {escape} from './shapes.js';
import {linkItem, listenToRing, splitItem} from './gestures.js';

const RUN_KEYS = ['seed', 'nodes', 'profile', 'ticks', 'without', 'break', 'with'];

/** The address follows the time once that has rested so long: browsers limit how often a page may change it. */
const REST_MILLIS = 200;

/** Returns a moment of the run in seconds, exact to the nanosecond as the simulator is. */
const seconds = (millis) => (millis / 1000).toFixed(9).replace(/0{1,5}$/, '');

/** What a worker runs: the simulator as WebAssembly, and the loader that TeaVM wants for it. */
const WORKER = `${byId('loader').textContent};
  const load = async () => {
    const packed = await fetch('data:;base64,${byId('simulator').textContent}');
    const bytes = await new Response(packed.body.pipeThrough(new DecompressionStream('gzip'))).arrayBuffer();
    return (await TeaVM.wasmGC.load(bytes)).exports;
  };
  const simulator = load();
  onmessage = async ({data: [call, ...words]}) => {
    try {
      postMessage({done: (await simulator)[call](...words, (chunk) => postMessage({chunk}))});
    } catch (error) {
      postMessage({done: '!The simulator needs Chrome 137, Firefox 131, Safari 18.4 or later. It failed here: ' + error});
    }
  };`;

/** A worker that runs the simulator. Calls are answered in order. */
class Simulator {
  constructor() {
    const url = URL.createObjectURL(new Blob([WORKER], {type: 'text/javascript'}));
    this.worker = new Worker(url);
    this.waiting = [];
    this.worker.onmessage = ({data}) => {
      if (data.chunk !== undefined) this.waiting[0].take(data.chunk);
      else this.waiting.shift().done(data.done);
    };
  }

  /** Returns the answer; `take` gets what is sent before it. */
  call(words, take = (chunk) => {}) {
    return new Promise((done) => {
      this.waiting.push({take, done});
      this.worker.postMessage(words);
    });
  }
}

class Playground {
  constructor() {
    this.simulator = new Simulator(); // Loads while the page is drawn.
    this.rules = this.simulator.call(['rules']); // Asked first, so that the menu does not wait for a run.
    this.player = new Player(() => this.rememberSoon());
    /** What determines the run that is shown or being computed. */
    this.run = {};
    /** The same for the recording that the player has. */
    this.recorded = {};
    this.story = null;
    /** The steps of the story with their events, once its run is computed. */
    this.moments = null;
    /** Counts the reader's choices. Work that waits for a worker goes on only if its choice is still the latest. */
    this.choices = 0;
    this.listen();
    this.open();
  }

  /**
   * Ends the story, search or computation that is under way, because the reader wants something else.
   * @return {() => boolean} whether this is still the latest choice
   */
  choose() {
    const choice = ++this.choices;
    clearTimeout(this.resting);
    document.body.classList.remove('computing');
    this.endStory();
    return () => choice === this.choices;
  }

  // The address always describes what the page shows, so that a reload or a copy of it leads there again.

  /** Shows what the address describes. */
  async open() {
    const link = new URLSearchParams(location.hash.slice(1));
    const at = parseFloat(link.get('at')) * 1000;
    const {player} = this;
    closeMenu();
    player.play(false);
    if (link.get('theme')) document.documentElement.dataset.theme = link.get('theme');
    if (link.has('story')) {
      const story = STORIES.find((each) => each.name === link.get('story'));
      if (story) {
        this.tell(story, (parseInt(link.get('step')) || 1) - 1, at);
      } else {
        this.choose();
        this.complain(`There is no story named '${link.get('story')}'; choose one under Stories`);
      }
      return;
    }
    const isLatest = this.choose();
    this.run = Object.fromEntries(RUN_KEYS.filter((key) => link.has(key)).map((key) => [key, link.get(key)]));
    if (!this.run.seed) this.run.seed = '7';
    if (!await this.load(isLatest, at || 0, () => player.seek(at || 0))) return;
    const {violation} = player.recording;
    if (violation && (isNaN(at) || at >= violation.t - 1e-6)) this.showViolation();
    else if (isNaN(at) && !player.still) player.play(true);
  }

  /** Returns the part of a link that describes the run or story, and a moment in it unless that is null. */
  link(t) {
    const parts = new URLSearchParams(this.story ? {story: this.story.name, step: String(Math.max(0, this.step) + 1)} : this.run);
    if (t !== null) parts.set('at', seconds(t));
    return parts;
  }

  remember(t = this.player.t) {
    const parts = this.link(t);
    const {theme} = document.documentElement.dataset;
    if (theme) parts.set('theme', theme);
    if (location.hash !== `#${parts}`) history.replaceState(null, '', `#${parts}`);
  }

  rememberSoon() {
    clearTimeout(this.resting);
    this.resting = setTimeout(() => {
      // While a run is computed, the player's time may still be that of the run before.
      if (this.player.recording && !this.player.playing && !document.body.classList.contains('computing')) this.remember();
    }, REST_MILLIS);
  }

  text() {
    return RUN_KEYS.filter((key) => this.run[key]).map((key) => `${key}=${this.run[key]}`).join('&');
  }

  /**
   * Computes the run. The page keeps the old recording until the new one has passed `t`, and then calls `onShown`.
   * @return {Promise<boolean>} false if the run cannot be made, or the reader has chosen something else meanwhile
   */
  async load(isLatest, t, onShown) {
    const recording = new Recording();
    const show = (end) => {
      const isNew = this.player.recording !== recording;
      this.recorded = this.run;
      this.player.load(recording, end);
      if (isNew) onShown();
    };
    document.body.classList.add('computing');
    const answer = await this.simulator.call(['record', this.text()], (chunk) => {
      if (!isLatest()) return;
      recording.add(JSON.parse(chunk));
      if (this.player.recording !== recording && recording.end > t + 1500) show(recording.end);
    });
    if (!isLatest()) return false;
    document.body.classList.remove('computing');
    if (answer[0] === '!') {
      this.complain(answer.slice(1));
      return false;
    }
    const [command, duration] = answer.split('\n');
    this.command = command;
    show(recording.violation ? recording.violation.t : Math.min(Number(duration), recording.end));
    this.showInterventions();
    return true;
  }

  /** Says why there is no new run. The reader can go on with the one in the picture, or correct the address. */
  complain(sentence) {
    this.run = this.recorded;
    this.player.play(false);
    this.player.say({when: '', says: 'This run cannot be made.', why: `${sentence}.`});
    clearTimeout(this.resting);
  }

  showViolation() {
    const {violation} = this.player.recording;
    this.player.seek(violation.t);
    this.player.select(violation);
  }

  // What the reader does.

  interventions() {
    return (this.run.with || '').split(';').map((each) => each.trim()).filter(Boolean);
  }

  /** Does something at this moment. Whatever was planned for later is forgotten. */
  act(what, at = Math.ceil(this.player.t * 10 + 0.001) / 10) {
    const {t} = this.player;
    const earlier = this.interventions().filter((each) => parseFloat(each) * 1000 <= t + 0.1);
    this.change([...earlier, `${seconds(at)}s ${what}`], Math.max(t, at));
  }

  undo(index) {
    this.change(this.interventions().filter((each, i) => i !== index), this.player.t);
  }

  /** Computes the run with other interventions, and plays on. */
  change(interventions, t) {
    const isLatest = this.choose();
    this.run = {...this.run, with: interventions.join('; ')};
    this.player.deselect();
    this.remember(t);
    this.load(isLatest, t, () => this.player.play(true));
  }

  split(one, other) {
    this.act(`partition ${one.join(' ')} | ${other.join(' ')}`);
  }

  showInterventions() {
    byId('done').innerHTML = this.interventions().map((each, i) => {
      const [time, ...what] = each.split(' ');
      return `<li><button data-at="${parseFloat(time)}">${parseFloat(time).toFixed(1)} s <b>${escape(what.join(' '))}</b></button><button data-undo="${i}" aria-label="Undo ${escape(what.join(' '))}">×</button></li>`;
    }).join('');
  }

  nodeMenu(name, x, y) {
    const node = this.player.state.nodes[name];
    const down = node.role === 'down' || node.role === 'off';
    const item = (label, what, key) => ({label, key, run: () => this.act(what)});
    openMenu({
      x, y, title: name,
      text: down ? 'Its disk is intact.' : `${node.role === 'leader' ? 'Leads' : 'In'} term ${node.term}. ${
        node.queue.length ? `Queue: ${node.queue.join(' ')}` : 'Its queue is empty'}.`,
      items: down ? [item('Start it again', `start ${name}`, 'S')] : [
        item('Kill it', `kill ${name}`, 'K'),
        item('Cut its power', `power-loss ${name}`, 'P'),
        item('Pause it for 2 s', `pause ${name} 2s`, 'F'),
        item('Stall its disk for 2 s', `slow-disk ${name} 2s`, 'D'),
        item('Isolate it from the others', `partition ${name} | ${this.player.ring.nodes.filter((other) => other !== name).join(' ')}`, 'C'),
        splitItem(this.player.ring, name, x, y, (...sides) => this.split(...sides)),
        ...(node.role === 'leader' ? [] : [item('Make it stand for election', `elect ${name}`, 'E')]),
        linkItem(this.player.ring, name, x, y, (...all) => this.linkMenu(...all)),
      ],
    });
  }

  linkMenu(a, b, x, y) {
    const {cut, slow} = this.player.state;
    const item = (label, what, key) => ({label, key, run: () => this.act(what)});
    const isFaulty = [...cut, ...slow].some((way) => way === `${a}>${b}` || way === `${b}>${a}`);
    openMenu({
      x, y, title: `${a} and ${b}`,
      items: [
        ...(isFaulty ? [item('Mend all links', 'heal', 'H')] : []),
        {label: 'Cut the link', key: 'C', run: () => this.act(`cut ${a}>${b}; ${this.now()} cut ${b}>${a}`)},
        item(`Cut only ${a} → ${b}`, `cut ${a}>${b}`),
        item(`Cut only ${b} → ${a}`, `cut ${b}>${a}`),
        {label: 'Delay by 50 ms', key: 'D', run: () => this.act(`delay ${a}>${b} 50ms; ${this.now()} delay ${b}>${a} 50ms`)},
      ],
    });
  }

  now() {
    return `${(Math.ceil(this.player.t * 10 + 0.001) / 10000).toFixed(4)}s`;
  }

  messageMenu(message, x, y) {
    this.player.select(message.event);
    if (message.lost) return;
    openMenu({
      x, y, title: message.event.says, text: message.event.why,
      items: [{
        label: 'Drop it', key: 'D', run: () => this.act(`drop ${message.from}>${message.to}`, message.t0),
      }, {label: 'Let it pass', key: 'Esc', run: () => {}}],
    });
  }

  clientMenu(x, y) {
    openMenu({
      x, y, title: 'Be a client', input: 'hello',
      items: [
        {label: 'Put this message', key: '', run: (text) => this.act(`put ${text.trim().replace(/[\s;&]+/g, '-') || 'hello'}`)},
        {label: 'Get a message', key: '', run: () => this.act('get')},
      ],
    });
  }

  listenToRing() {
    const {ring} = this.player;
    listenToRing(ring, {
      node: (...all) => this.nodeMenu(...all),
      link: (...all) => this.linkMenu(...all),
      message: (...all) => this.messageMenu(...all),
      client: (...all) => this.clientMenu(...all),
      split: (...sides) => this.split(...sides),
    });
    const point = (event, message) => {
      this.player.hovering = !!message;
      showTip(message && message.event.says, event);
    };
    ring.stage.onpointermove = (event) => point(event, (event.target.closest('.message') || {}).message);
    ring.stage.onpointerleave = (event) => point(event, null);
  }

  // Stories.

  storyMenu(x, y) {
    openMenu({x, y, title: 'Stories', items: STORIES.map((story) => ({label: story.title, run: () => this.tell(story)}))});
  }

  /** Tells a story from a step on, or stands still at the moment `at` of it. */
  async tell(story, step = 0, at = NaN) {
    const isLatest = this.choose();
    const {player} = this;
    this.story = story;
    this.step = step;
    this.run = Object.fromEntries(new URLSearchParams(story.run));
    this.remember(isNaN(at) ? null : at);
    document.body.classList.add('story');
    byId('steps').innerHTML = '';
    player.play(false);
    // The reader may take over while the run is computed.
    if (!await this.load(isLatest, 0, () => player.seek(0)) || !this.story) return;
    this.moments = story.steps.map((each) => this.find(each));
    byId('steps').innerHTML = this.moments.map((each, i) =>
      `<li><button data-step="${i}"><i>${i + 1}</i>${escape(each.step.says || (each.event ? each.event.says : each.step.at))}</button></li>`).join('');
    player.narrator = () => this.caption();
    if (isNaN(at)) this.goTo(step);
    else player.seek(at);
  }

  /** Returns the moment of a step: the first event, after that of the step before, whose sentence fits. */
  find(step) {
    const {notable, messages} = this.player.recording;
    this.found = step === this.story.steps[0] ? 0 : this.found;
    const all = step.message ? messages.map((message) => message.event) : notable;
    const event = all.find((each) => each.id > this.found && each.says.startsWith(step.at));
    if (event) this.found = event.id;
    return {step, event};
  }

  /** Plays one step, and stops before the next. */
  goTo(index) {
    if (!this.moments) return;
    const {player} = this;
    this.step = Math.max(0, Math.min(this.moments.length - 1, index));
    const {event} = this.moments[this.step];
    if (!event) return;
    const next = this.moments[this.step + 1];
    player.seek(event.t);
    player.stop = next && next.event ? player.clock.page(next.event.t) - 0.001 : player.p + 3;
    player.play(!player.still && player.stop > player.p);
    this.remember();
  }

  /** Returns the words of the step that the time has reached, however it got there, or null before the first step. */
  caption() {
    const {moments, player} = this;
    // Several steps can have the same moment. At that moment, the one that the reader chose stays.
    const isAtChosen = Math.abs(moments[this.step]?.event?.t - player.t) < 1e-7;
    const reached = isAtChosen ? this.step : moments.findLastIndex(({event}) => event && event.t <= player.t + 1e-7);
    if (reached !== this.step) {
      this.step = reached;
      if (player.playing) this.remember();
    }
    this.markStep();
    if (reached < 0) return null;
    const {step, event} = moments[reached];
    return {when: `${this.story.title}, ${reached + 1} of ${moments.length}`, says: step.says || event.says, why: step.why || event.why};
  }

  markStep() {
    const list = byId('steps');
    const button = list.querySelector(`[data-step="${this.step}"]`);
    const marked = list.querySelector('[aria-current]');
    if (button === marked) return;
    marked?.removeAttribute('aria-current');
    if (!button) return;
    button.setAttribute('aria-current', 'step');
    // scrollIntoView would move the whole page on a phone.
    list.scrollTop = button.offsetTop - (list.clientHeight - button.offsetHeight) / 2;
  }

  /** Lets the events speak for themselves again. */
  endStory() {
    const {player} = this;
    player.narrator = () => null;
    if (!this.story) return;
    this.story = this.moments = null;
    document.body.classList.remove('story');
    player.stop = Infinity;
    player.layout();
  }

  takeOver() {
    this.endStory();
    this.remember();
  }

  // Broken rules.

  async search(rule, says) {
    const isLatest = this.choose();
    const {player} = this;
    this.run = this.recorded;
    player.play(false);
    player.deselect();
    this.seeker = this.seeker || new Simulator();
    let found = '';
    for (let seed = 1; !found; seed++) {
      const why = seed === 1 ? 'Looking for a run in which that breaks a promise …'
          : `${seed - 1} run${seed > 2 ? 's' : ''} kept every promise. Looking on …`;
      player.narrator = () => ({when: 'A rule is left out', says, why});
      player.tell();
      found = await this.seeker.call(['search', rule, seed]);
      if (!isLatest()) return;
    }
    player.narrator = () => null;
    if (found[0] === '!') {
      this.complain(found.slice(1));
      return;
    }
    this.run = Object.fromEntries(new URLSearchParams(found.replace(/\+/g, '%2B')));
    this.remember(null);
    if (await this.load(isLatest, 0, () => player.seek(0))) this.showViolation();
  }

  async ruleMenu(x, y) {
    const rules = (await this.rules).trim().split('\n').map((line) => line.split('\t'));
    openMenu({
      x, y, title: 'Leave out a rule', text: 'The page searches runs until a promise breaks, and stops there.',
      items: rules.map(([name, says]) => ({label: says.replace(/\.$/, ''), run: () => this.search(name, says)})),
    });
  }

  share(x, y) {
    const link = `${location.href.split('#')[0]}#${this.link(this.player.t)}`;
    const copy = (text) => navigator.clipboard && navigator.clipboard.writeText(text);
    this.remember();
    openMenu({
      x, y, title: 'This run, from this moment', text: `The seed and what you did are the whole run.${
        location.protocol === 'file:' ? ' This link leads to a file on this computer; the command works on any.' : ''}`, code: this.command,
      items: [{label: 'Copy the link', key: 'L', run: () => copy(link)}, {label: 'Copy the command', key: 'C', run: () => copy(this.command)}],
    });
  }

  listen() {
    this.listenToRing();
    byId('stories').onclick = () => this.storyMenu(...under('stories'));
    byId('break').onclick = () => this.ruleMenu(...under('break'));
    byId('share').onclick = () => this.share(...under('share'));
    listenToTheme(() => {
      this.player.layout();
      this.rememberSoon();
    });
    byId('next').onclick = () => this.goTo(this.step + 1);
    byId('previous').onclick = () => this.goTo(this.step - 1);
    byId('takeover').onclick = () => this.takeOver();
    byId('steps').onclick = (event) => {
      const button = event.target.closest('[data-step]');
      if (button) this.goTo(Number(button.dataset.step));
    };
    byId('done').onclick = (event) => {
      const {undo, at} = event.target.closest('button')?.dataset || {};
      if (undo) this.undo(Number(undo));
      else if (at) this.player.seek(Number(at) * 1000);
    };
    addEventListener('keydown', (event) => this.key(event));
    // Unlike hashchange, this also reports a link that equals the address, which stands still while the run plays.
    addEventListener('popstate', () => this.open());
  }

  key(event) {
    const {player} = this;
    const focus = document.activeElement;
    if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented || isMenuOpen() || !player.recording) return;
    if (event.key === 'Escape') {
      player.deselect();
    } else if (focus && focus.matches('[type=range]')) {
      return;
    } else if (event.key === 'ArrowRight' || event.key === 'ArrowLeft') {
      const direction = event.key === 'ArrowRight' ? 1 : -1;
      if (this.story) this.goTo(this.step + direction);
      else player.step(direction);
    } else if (event.key === ' ' && !(focus && focus.tagName === 'BUTTON')) {
      player.toggle();
    } else {
      return;
    }
    event.preventDefault();
  }
}

Object.assign(window, {playground: new Playground()});
