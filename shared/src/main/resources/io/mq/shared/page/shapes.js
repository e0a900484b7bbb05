// Small drawings that the ring, the timeline and the key share.

/** Terms have four colours in turn; 0 stands for no term yet. */
export const hue = (term) => term ? (term - 1) % 4 + 1 : 0;

/** Sets `--c`, the colour of a term, and `--o`, a colour that can be read on it. */
export const colours = (term) => `--c:var(--t${hue(term)});--o:var(--o${hue(term)})`;

export const escape = (text) => String(text).replace(/[&<>"]/g, (c) => `&#${c.charCodeAt(0)};`);

export const TICK = 'M-4.5 .3l3 3.2 6-7';
export const CROSS = 'M-4-4l8 8m0-8l-8 8';
const QUESTION = 'M-2.8-2.4a2.9 2.9 0 1 1 4.4 2.4q-1.6 1-1.6 2M0 4.9v.2';
const TAKE = 'M0 4.5V-4.5m-3.6 3.6L0-4.5l3.6 3.6';

/** How sure a log entry is: written, on disk, or committed. */
export const WRITTEN = 0;
export const DURABLE = 1;
export const SAFE = 2;

const FILLS = [
  'fill:var(--paper);stroke:var(--c);stroke-width:1.6;stroke-dasharray:3 2.4',
  'fill:color-mix(in srgb,var(--c) 20%,var(--paper));stroke:var(--c);stroke-width:2',
  'fill:var(--c);stroke:var(--c);stroke-width:1.5',
];

const stroke = (path, colour, width, scale) =>
  `<path d="${path}" transform="scale(${scale})" style="fill:none;stroke:${colour};stroke-width:${width};stroke-linecap:round;stroke-linejoin:round"/>`;

/** Returns the end of a long message, which tells it from its neighbours. */
const short = (text) => text.length <= 2 ? text : text.length <= 4 ? text : text.slice(-3);

/** The content of a cell of size `z`: a letter, an arrow for a get, a dot for the rest. */
function content(cell, z, colour) {
  if (cell.kind === 'get') return cell.text ? letter(cell.text, z, colour) : stroke(TAKE, colour, 2, z / 15);
  if (cell.kind === 'note') return `<circle r="${z * 0.13}" style="fill:${colour}"/>`;
  return letter(cell.kind === 'term' ? cell.term : cell.text, z, colour, cell.kind === 'term' ? -z * 0.1 : 0);
}

function letter(text, z, colour, x = 0, isWhole = false) {
  const shown = isWhole ? text : short(String(text));
  const size = z * (isWhole || shown.length === 2 ? 0.62 : shown.length < 2 ? 0.8 : 0.45);
  return `<text x="${x}" y="${size * 0.3}" text-anchor="middle" style="font-size:${size}px;font-weight:800;fill:${colour}">${escape(shown)}</text>`;
}

/** A log entry. The first one of a term is a flag. */
export function logCell(x, y, cell, how, z) {
  const h = z / 2;
  const outline = cell.kind === 'term' ? `M${-h} ${-h}h${z * 0.68}l${z * 0.32} ${h}-${z * 0.32} ${h}h${-z * 0.68}z`
      : `M${-h} ${-h}h${z}v${z}h${-z}z`;
  return `<g transform="translate(${x} ${y})" style="${colours(cell.term)}"><path d="${outline}" style="stroke-linejoin:round;${FILLS[how]}"/>${
    content(cell, z, how === SAFE ? 'var(--o)' : 'var(--ink)')}</g>`;
}

/** The width of a bold digit in a cell of size 1. */
const LETTER_WIDTH = 0.37;

const clipped = (text, most) => text.length > most ? `${text.slice(0, most - 1)}…` : text;

/** An operation of a client: dashed while open, solid once it has the answer. Wide ones show as much text as fits. */
export function clientCell(x, y, operation, z, width = z) {
  const {cell, outcome} = operation;
  // What was put is solid, what was got has an outline.
  const known = outcome === 'ok' && cell.kind !== 'get';
  const look = known ? 'fill:var(--ink)' : `fill:var(--paper);${outcome === 'open' ? 'stroke-dasharray:3 2.4' : ''}`;
  const colour = known ? 'var(--paper)' : 'var(--ink)';
  const doubt = outcome === 'unknown' || outcome === 'failed' ? stroke(CROSS, 'var(--fault)', 1.6, z / 10) : '';
  return `<g transform="translate(${x} ${y})"><rect x="${-width / 2}" y="${-z / 2}" width="${width}" height="${z}" rx="3" style="${look};stroke:${
    outcome === 'unknown' ? 'var(--fault)' : 'var(--ink)'};stroke-width:1.6"/>${
    cell.text && (width > z || (cell.kind === 'note' && cell.text.length < 3)) ? letter(clipped(cell.text, Math.max(2, Math.floor(width / z / LETTER_WIDTH))), z, colour, 0, true) : content(cell, z, colour)}${doubt}</g>`;
}

const disc = (radius, fill, line, path, dashed) =>
  `<circle r="${radius}" style="fill:${fill};stroke:${line};stroke-width:2;${dashed ? 'stroke-dasharray:3 2.4' : ''}"/>${
    stroke(path, fill === 'var(--ink)' ? 'var(--paper)' : 'var(--ink)', 2.4, radius / 10)}`;

/** A message of another program: its type, and the client or service at one end. Those with a term have its colour. */
function tag({from, to, term, yes, cells}, z) {
  const text = [from, cells[0].text, to].filter((word) => !/^n\d+$/.test(word)).join(' ');
  const width = text.length * z * 0.33 + z * 0.8;
  const line = yes ? term ? 'var(--c)' : 'var(--ink)' : 'var(--fault)';
  return `<rect x="${-width / 2}" y="${-z / 2}" width="${width}" height="${z}" rx="${z / 2}" style="fill:${
    term ? 'var(--c)' : 'var(--paper)'};stroke:${line};stroke-width:1.6"/>${letter(text, z * 1.05, term ? 'var(--o)' : line, 0, true)}`;
}

/** A message in flight. `k` scales it, `z` is the size of a cell. */
export function messageShape(message, k, z) {
  const trial = message.kind.startsWith('pre-vote');
  const ballot = trial ? 'var(--paper)' : 'var(--ink)';
  switch (message.kind) {
    case 'pre-vote':
    case 'vote':
      return disc(12 * k, ballot, 'var(--ink)', QUESTION, trial);
    case 'pre-vote-reply':
    case 'vote-reply':
      return message.yes ? disc(12 * k, ballot, 'var(--ink)', TICK, trial) : disc(12 * k, 'var(--paper)', 'var(--fault)', CROSS);
    case 'append-reply':
      return message.yes ? disc(8 * k, 'var(--paper)', 'var(--c)', TICK) : disc(12 * k, 'var(--paper)', 'var(--fault)', CROSS);
    case 'append':
      return message.cells.slice(0, 6).map((cell, i) => logCell(i * (z + 2), 0, cell, SAFE, z)).join('')
          || `<circle r="${5 * k}" style="fill:var(--c)"/>`;
    case 'request':
      return clientCell(0, 0, {cell: message.cells[0], outcome: 'open'}, z);
    case 'response':
      return message.yes ? disc(10 * k, 'var(--ink)', 'var(--ink)', TICK) : disc(10 * k, 'var(--paper)', 'var(--ink)', 'M-4.5 0h8m-3.2-3.4L4 0 .8 3.4');
    case 'message':
      return tag(message, z);
    case 'snapshot':
      return `<rect x="${-9 * k}" y="${-11 * k}" width="${18 * k}" height="${22 * k}" rx="3" style="fill:var(--c)"/>`;
    default:
      return disc(9 * k, 'var(--paper)', 'var(--c)', 'M-4 0h8');
  }
}

/** The cross that marks a lost message, with the word beside it or below wide ones. */
export const lostShape = (message, k, z, size) => {
  const place = message.kind === 'message' ? `y="${z * 0.8 + size * 0.7}" text-anchor="middle"` : `x="${21 * k}" y="5"`;
  return `<g opacity=".35">${messageShape(message, k, z)}</g><path transform="scale(${k})" d="M-13-13l26 26m0-26l-26 26" style="stroke:var(--fault);stroke-width:4;stroke-linecap:round"/><text ${
    place} style="font-size:${size}px;font-style:italic;fill:var(--fault)">lost</text>`;
};

const keyOf = (word, kind, text, how) =>
  `<span><svg viewBox="-10 -10 20 20">${logCell(0, 0, {kind, term: 1, text}, how, 17)}</svg>${word}</span>`;

/** Returns the legend of how far the entries of a log have come. */
export const logKey = () => ['written', 'on disk', 'safe'].map((word, how) => keyOf(word, 'put', '', how)).join('');

/** Returns the legend of what they contain. */
export const contentKey = () =>
  [['new term and colour', 'term', '1'], ['put', 'put', 'a'], ['get', 'get', ''], ['other', 'note', '']]
      .map(([word, kind, text]) => keyOf(word, kind, text, SAFE)).join('');
