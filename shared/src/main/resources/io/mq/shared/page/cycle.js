// Draws a cycle of transactions, of which each must come before the next.

import {escape} from './shapes.js';

/** Of a longer cycle, the picture shows the beginning and a gap. */
const MAX_MEMBERS = 8;

const RADIUS = 92;

/** The room around a name, as an angle. */
const CLEARANCE = 0.3;

/**
 * Returns the picture and a sentence for each edge, as HTML.
 * @param {{from: string, to: string, kind: string, sentence: string}[]} edges
 */
export function drawCycle(edges) {
  if (!edges.length) return '';
  const isCut = edges.length > MAX_MEMBERS;
  const members = isCut ? [...edges.slice(0, MAX_MEMBERS - 1), {from: '...', kind: ''}] : edges;
  const step = 2 * Math.PI / members.length;
  const point = (angle, radius) => [radius * Math.sin(angle), -radius * Math.cos(angle)].map((each) => Math.round(each));
  const shapes = members.map(({from, kind}, i) => {
    const [x, y] = point(i * step, RADIUS);
    const [labelX, labelY] = point((i + 0.5) * step, RADIUS + 18);
    const width = 12 + 7 * from.length;
    return `<path class="edge ${escape(kind)}" marker-end="url(#head)" d="M${point(i * step + CLEARANCE, RADIUS)}A${
      RADIUS} ${RADIUS} 0 0 1 ${point((i + 1) * step - CLEARANCE, RADIUS)}"/><text x="${labelX}" y="${labelY}">${
      escape(kind)}</text><rect x="${x - width / 2}" y="${y - 11}" width="${width}" height="22" rx="11"/><text x="${x}" y="${y}">${
      escape(from)}</text>`;
  });
  return `<svg class="cycle" viewBox="-135 -120 270 240" role="img" aria-label="A cycle of ${edges.length} transactions">
    <marker id="head" viewBox="0 0 8 8" refX="6" refY="4" markerWidth="5" markerHeight="5" orient="auto"><path d="M0 0L8 4L0 8z"/></marker>${
    shapes.join('')}</svg>${edges.map(({kind, sentence}) => `<p><b>${escape(kind)}</b> ${escape(sentence)}</p>`).join('')}`;
}
