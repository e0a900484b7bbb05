// A menu or a note beside what it is about.

import {byId} from './controls.js';
import {escape} from './shapes.js';

/** @typedef {{label: string, key?: string, checked?: boolean, run: (input?: string) => void}} Item */

/** What had the focus before the menu. */
let before = null;

export function closeMenu() {
  if (!isMenuOpen()) return;
  byId('menu').hidden = true;
  if (before && before.isConnected) before.focus({preventScroll: true});
}

export const isMenuOpen = () => !byId('menu').hidden;

// An open menu takes the keys and stops the playground's time, so it closes as soon as the reader turns to something else.
addEventListener('pointerdown', (event) => {
  if (!byId('menu').contains(event.target)) closeMenu();
}, true);
addEventListener('focusin', (event) => {
  if (!byId('menu').contains(event.target)) byId('menu').hidden = true;
});

/** @param {Item} item */
const itemButton = ({label, key, checked}, i) => `<button ${
  checked === undefined ? 'role="menuitem"' : `role="menuitemcheckbox" aria-checked="${checked}"`} data-item="${i}">${
  escape(label)}<kbd>${key || ''}</kbd></button>`;

/**
 * Opens a menu at a point of the window. The control with the index `focus` gets the focus.
 * @param {{x: number, y: number, title: string, text?: string, code?: string, input?: string, items: Item[], focus?: number}} menu
 */
export function openMenu({x, y, title, text, code, input, items, focus = 0}) {
  const menu = byId('menu');
  closeMenu();
  before = document.activeElement;
  menu.innerHTML = `<h2>${escape(title)}</h2>${text ? `<p>${escape(text)}</p>` : ''}${code ? `<code>${escape(code)}</code>` : ''}${
    input === undefined ? '' : `<input aria-label="${escape(title)}" value="${escape(input)}" maxlength="20">`}${
    items.map(itemButton).join('')}`;
  menu.hidden = false;
  menu.style.left = '0'; // The width depends on the room to the right.
  const controls = [...menu.querySelectorAll('input,button')];
  const width = menu.offsetWidth;
  const fits = x + width < innerWidth - 8;
  menu.style.left = `${Math.max(8, fits ? x : innerWidth - width - 8)}px`;
  menu.style.top = `${Math.max(8, Math.min(y, innerHeight - menu.offsetHeight - 8))}px`;
  const choose = (item) => {
    const value = input === undefined ? '' : menu.querySelector('input').value;
    closeMenu();
    item.run(value);
  };
  menu.onclick = (event) => {
    const button = event.target.closest('[data-item]');
    if (button) choose(items[button.dataset.item]);
  };
  menu.onkeydown = (event) => {
    event.stopPropagation();
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const at = controls.indexOf(event.target);
    if (event.key === 'Tab') {
      // The browser then moves on from what opened the menu.
      if (!controls[at + (event.shiftKey ? -1 : 1)]) closeMenu();
      return;
    }
    const typing = event.target.tagName === 'INPUT';
    const item = !typing && items.find(({key}) => key && key.toLowerCase() === event.key.toLowerCase());
    if (event.key === 'Escape') closeMenu();
    else if (event.key === 'ArrowDown') (controls[at + 1] || controls[0])?.focus();
    else if (event.key === 'ArrowUp') (controls[at - 1] || controls.at(-1))?.focus();
    else if (typing && event.key === 'Enter') choose(items[0]);
    else if (item) choose(item);
    else return;
    event.preventDefault();
  };
  (controls[focus] || menu).focus();
}
