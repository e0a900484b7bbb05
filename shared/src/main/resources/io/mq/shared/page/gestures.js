// What the reader does to the ring: click things, or draw a line through it.

import {isMenuOpen, openMenu} from './menu.js';

/** Shorter lines are slips of the hand. */
const SHORTEST_LINE = 60;

const THINGS = '.node,.link-hit,.clients,.message';

/**
 * Calls back with names and a point of the window, where a menu can open.
 * @param {import('./ring.js').Ring} ring
 * @param {{node: (name: string, x: number, y: number) => void,
 *   link: (a: string, b: string, x: number, y: number) => void,
 *   client: (x: number, y: number) => void,
 *   message?: (message: import('./recording.js').Message, x: number, y: number) => void,
 *   split: (one: string[], other: string[]) => void}} on
 */
export function listenToRing(ring, on) {
  const {stage} = ring;
  let line = null;
  const point = (event) => {
    const box = stage.getBoundingClientRect();
    return {x: event.clientX - box.x, y: event.clientY - box.y};
  };
  const choose = (target, x, y) => {
    /** @type {any} */
    const thing = target.closest(THINGS);
    if (!thing) return false;
    const {node, link} = thing.dataset;
    const [a, b] = (link || '').split(' ');
    if (node) on.node(node, x, y);
    else if (link) on.link(a, b, x, y);
    else if (thing.message) on.message(thing.message, x, y);
    else on.client(x, y);
    return true;
  };
  stage.addEventListener('pointerdown', (event) => {
    if (!event.target.closest(THINGS)) line = {from: point(event), to: null};
  });
  stage.addEventListener('pointermove', (event) => {
    if (!line) return;
    line.to = point(event);
    ring.drawLine(line.from, line.to);
  });
  addEventListener('pointerup', (event) => {
    if (!line) return;
    const {from, to} = line;
    line = null;
    ring.drawLine(from, null);
    if (!to || Math.hypot(to.x - from.x, to.y - from.y) < SHORTEST_LINE) return;
    const [one, other] = ring.sides(from, to);
    if (one.length && other.length) offerSplit(ring, one, other, event.clientX, event.clientY, on.split);
  });
  // The browser cancels a touch that scrolls the page.
  stage.addEventListener('pointercancel', () => {
    line = null;
    ring.drawLine(null, null);
  });
  stage.addEventListener('click', (event) => choose(event.target, event.clientX + 16, event.clientY));
  stage.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter' && event.key !== ' ') return;
    const box = event.target.getBoundingClientRect();
    if (choose(event.target, box.x + box.width / 2 + 30, box.y + box.height / 2)) event.preventDefault();
  });
  addEventListener('keydown', (event) => {
    const node = ring.frames[`n${event.key}`];
    if (node && !isMenuOpen() && !event.ctrlKey && !event.metaKey && !event.altKey) node.focus();
  });
}

/** Returns the menu item that leads to the links of a node without pointing at a line. */
export const linkItem = (ring, name, x, y, choose) => ({
  label: 'Choose one of its links', key: 'L',
  run: () => openMenu({
    x, y, title: `Links of ${name}`,
    items: ring.nodes.filter((other) => other !== name).map((other) =>
      ({label: `${name} and ${other}`, key: other.slice(1), run: () => choose(name, other, x, y)})),
  }),
});

/** Returns the menu item that splits the cluster without drawing a line: the reader picks the nodes on one side. */
export function splitItem(ring, name, x, y, split) {
  const others = ring.nodes.filter((node) => node !== name);
  const pick = (one, focus) => {
    const other = ring.nodes.filter((node) => !one.includes(node));
    const toggled = (node) => ring.nodes.filter((each) => one.includes(each) !== (each === node));
    openMenu({
      x, y, focus, title: 'Split the cluster',
      text: other.length ? describeSides(ring, one, other) : 'Leave at least one node on the other side.',
      items: [
        ...others.map((node, i) => ({
          label: `${nameOf(ring, node)} stays with ${nameOf(ring, name)}`, key: node.slice(1), checked: one.includes(node),
          run: () => pick(toggled(node), i),
        })),
        ...(other.length ? [{label: 'Split it', key: 'S', run: () => split(one, other)}] : []),
      ],
    });
  };
  return {label: 'Split the cluster', key: 'S', run: () => pick([name], 0)};
}

const nameOf = (ring, node) => ring.names[node] || node;

function describeSides(ring, one, other) {
  const list = (side) => side.map((node) => nameOf(ring, node)).join(', ');
  return `${list(one)} on one side, ${list(other)} on the other.`;
}

function offerSplit(ring, one, other, x, y, split) {
  openMenu({
    x, y, title: 'Split the cluster', text: describeSides(ring, one, other),
    items: [{label: 'Split it', key: 'S', run: () => split(one, other)}, {label: 'Leave it', key: 'Esc', run: () => {}}],
  });
}
