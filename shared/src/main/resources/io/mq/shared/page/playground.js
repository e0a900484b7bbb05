// The playground: real nodes in a simulated world, which the reader can break.

import {Player} from './player.js';
import {Recording} from './recording.js';
import {isMenuOpen, openMenu} from './menu.js';
import {STORIES} from './stories.js';
import {byId, listenToTheme, showTip, under} from './controls.js';
import {escape} from './shapes.js';
import {linkItem, listenToRing} from './gestures.js';

const RUN_KEYS = ['seed', 'nodes', 'profile', 'ticks', 'without', 'break', 'with'];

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
    this.player = new Player();
    this.story = null;
    /** Counts runs, so that chunks of an old one are ignored. */
    this.runs = 0;
    this.hash = new URLSearchParams(location.hash.slice(1));
    this.listen();
    this.start();
  }

  start() {
    if (this.hash.get('theme')) document.documentElement.dataset.theme = this.hash.get('theme');
    const story = STORIES.find((each) => each.name === this.hash.get('story'));
    if (story) {
      this.tell(story);
      return;
    }
    this.run = Object.fromEntries(RUN_KEYS.filter((key) => this.hash.has(key)).map((key) => [key, this.hash.get(key)]));
    if (!this.run.seed) this.run.seed = '7';
    const at = this.hash.get('at');
    this.load(0).then(() => {
      if (!this.player.recording) return; // The page says why.
      if (at !== null) this.player.seek(Number(at) * 1000);
      else if (this.player.recording.violation) this.showViolation();
      else if (!this.player.still) this.player.play(true);
    });
  }

  text() {
    return RUN_KEYS.filter((key) => this.run[key]).map((key) => `${key}=${this.run[key]}`).join('&');
  }

  /** Computes the run; the page keeps the old recording until the new one has reached `t`. */
  async load(t) {
    const number = ++this.runs;
    const recording = new Recording();
    let shown = false;
    document.body.classList.add('computing');
    const answer = await this.simulator.call(['record', this.text()], (chunk) => {
      if (number !== this.runs) return;
      recording.add(JSON.parse(chunk));
      if (!shown && recording.end > t + 1500) {
        shown = true;
        this.player.load(recording, recording.end);
        if (t > 0) this.player.play(true);
      }
    });
    if (number !== this.runs) return;
    document.body.classList.remove('computing');
    if (answer[0] === '!') {
      this.complain(answer.slice(1));
      return;
    }
    const [command, duration] = answer.split('\n');
    this.command = command;
    const end = recording.violation ? recording.violation.t : Math.min(Number(duration), recording.end);
    this.player.load(recording, end);
    this.showInterventions();
  }

  complain(sentence) {
    byId('says').textContent = 'This run cannot be made.';
    byId('why').textContent = `${sentence}.`;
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
    this.endStory();
    const {t} = this.player;
    const earlier = this.interventions().filter((each) => parseFloat(each) * 1000 <= t + 0.1);
    this.run.with = [...earlier, `${(at / 1000).toFixed(9).replace(/0{1,5}$/, '')}s ${what}`].join('; ');
    this.player.deselect();
    this.load(t);
  }

  undo(index) {
    const all = this.interventions();
    const [gone] = all.splice(index, 1);
    this.run.with = all.join('; ');
    this.load(parseFloat(gone) * 1000);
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
      split: (one, other) => this.act(`partition ${one.join(' ')} | ${other.join(' ')}`),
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

  tell(story) {
    this.story = story;
    this.player.quiet = true;
    this.step = 0;
    this.run = Object.fromEntries(new URLSearchParams(story.run));
    document.body.classList.add('story');
    this.load(0).then(() => {
      this.moments = story.steps.map((step) => this.find(step));
      this.goTo(0);
    });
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

  goTo(index) {
    const {player} = this;
    this.step = Math.max(0, Math.min(this.moments.length - 1, index));
    const {step, event} = this.moments[this.step];
    if (!event) return;
    const next = this.moments[this.step + 1];
    player.seek(event.t);
    byId('when').textContent = `${this.story.title}, ${this.step + 1} of ${this.moments.length}`;
    byId('says').textContent = step.says || event.says;
    byId('why').textContent = step.why || event.why;
    player.stop = next && next.event ? player.clock.page(next.event.t) - 0.001 : player.p + 3;
    if (!player.still && player.stop > player.p) player.playing = true;
    player.play(player.playing);
    byId('steps').innerHTML = this.moments.map((each, i) =>
      `<li><button data-step="${i}"${i === this.step ? ' aria-current="step"' : ''}><i>${i + 1}</i>${
        escape(each.step.says || (each.event ? each.event.says : each.step.at))}</button></li>`).join('');
    byId('steps').querySelector('[aria-current]').scrollIntoView({block: 'nearest'});
  }

  endStory() {
    if (!this.story) return;
    this.story = null;
    this.player.quiet = false;
    document.body.classList.remove('story');
    this.player.stop = Infinity;
    this.player.told = null;
    this.player.layout();
  }

  // Broken rules.

  async search(rule, says) {
    this.endStory();
    this.player.play(false);
    this.seeker = this.seeker || new Simulator();
    const number = this.searching = (this.searching || 0) + 1;
    for (let seed = 1; ; seed++) {
      byId('when').textContent = 'A rule is left out';
      byId('says').textContent = says;
      byId('why').textContent = seed === 1 ? 'Looking for a run in which that breaks a promise …'
          : `${seed - 1} run${seed > 2 ? 's' : ''} kept every promise. Looking on …`;
      byId('causes').innerHTML = '';
      const found = await this.seeker.call(['search', rule, seed]);
      if (number !== this.searching) return;
      if (found) {
        this.run = Object.fromEntries(new URLSearchParams(found.replace(/\+/g, '%2B')));
        await this.load(0);
        this.showViolation();
        return;
      }
    }
  }

  async ruleMenu(x, y) {
    this.rules = this.rules || (await this.simulator.call(['rules'])).trim().split('\n').map((line) => line.split('\t'));
    openMenu({
      x, y, title: 'Leave out a rule', text: 'The page searches runs until a promise breaks, and stops there.',
      items: this.rules.map(([name, says]) => ({label: says.replace(/\.$/, ''), run: () => this.search(name, says)})),
    });
  }

  share(x, y) {
    const parts = new URLSearchParams(this.run);
    parts.set('at', (this.player.t / 1000).toFixed(6));
    const link = `${location.href.split('#')[0]}#${parts}`;
    const copy = (text) => navigator.clipboard && navigator.clipboard.writeText(text);
    history.replaceState(null, '', `#${parts}`);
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
    listenToTheme(() => this.player.layout());
    byId('next').onclick = () => this.goTo(this.step + 1);
    byId('previous').onclick = () => this.goTo(this.step - 1);
    byId('takeover').onclick = () => this.endStory();
    byId('steps').onclick = (event) => {
      const button = event.target.closest('[data-step]');
      if (button) this.goTo(Number(button.dataset.step));
    };
    byId('done').onclick = (event) => {
      const {undo, at} = event.target.closest('button').dataset;
      if (undo) this.undo(Number(undo));
      else this.player.seek(Number(at) * 1000);
    };
    addEventListener('keydown', (event) => this.key(event));
  }

  key(event) {
    const {player} = this;
    const focus = document.activeElement;
    if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented || isMenuOpen()) return;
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
