// Draws a cycle of transactions, of which each must come before the next.

import {escape} from './shapes.js';

/** Of a longer cycle, the picture shows the beginning and a gap. */
const MAX_MEMBERS = 12;

/**
 * Returns the cycle as HTML: a box for each transaction, and below it the arrow to the next one with its reason. The browser
 * wraps the texts, so they fit whatever their length.
 * @param {{from: string, to: string, kind: string, sentence: string}[]} edges
 * @param {!Object<string, string>} members what each transaction did, by its name
 */
export function drawCycle(edges, members) {
  if (!edges.length) return '';
  const rows = edges.slice(0, MAX_MEMBERS).map(({from, kind, sentence}) =>
    `<div class="member"><b>${escape(from)}</b> ${escape(members[from] || '')}</div>
    <div class="edge" data-kind="${escape(kind)}"><b>${escape(kind)}</b> ${escape(sentence)}</div>`);
  const rest = edges.length - MAX_MEMBERS;
  return `<div class="cycle" role="group" aria-label="A cycle of ${edges.length} transactions">${rows.join('')}<div class="member again">${
    rest > 0 ? `${rest} more, and then ` : ''}<b>${escape(edges[0].from)}</b> again: it would have to come before itself</div></div>`;
}
