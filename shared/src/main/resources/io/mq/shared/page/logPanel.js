// The logs of all nodes beside the timeline of a run. They follow its clock, and a click on a line sets it.

import {byId} from './controls.js';

export class LogPanel {
  /**
   * @param {{count: number, lines: Array<[number, string]>}} log each line after its time in milliseconds
   * @param {(millis: number) => void} goTo
   */
  constructor(log, goTo) {
    this.count = log.count;
    this.rows = log.lines.map(([millis, text]) => {
      const element = document.createElement('li');
      element.textContent = text;
      element.classList.toggle('own', /^\S+ mqctl +\|/.test(text));
      element.onclick = () => {
        this.mark(element);
        this.clicked = true;
        goTo(millis);
        this.clicked = false;
      };
      return {millis, element, lowerCase: text.toLowerCase()};
    });
    this.millis = 0;
    this.clicked = false;
    /** @type {HTMLElement | undefined} */
    this.current = undefined;
    byId('logs').hidden = !this.rows.length;
    document.body.classList.toggle('logs', this.rows.length > 0);
    byId('lines').append(...this.rows.map(({element}) => element));
    byId('filter').oninput = () => this.filter(byId('filter').value);
    this.filter('');
  }

  /**
   * Shows the lines that have all of some words, and none of those that begin with a minus.
   * @param {string} text
   */
  filter(text) {
    const words = text.toLowerCase().split(/\s+/).filter((word) => word && word !== '-');
    for (const {element, lowerCase} of this.rows) {
      element.hidden = !words.every((word) => word.startsWith('-') ? !lowerCase.includes(word.slice(1)) : lowerCase.includes(word));
    }
    this.shown = this.rows.filter(({element}) => !element.hidden);
    const part = this.rows.length < this.count ? `, the nearest to the finding among ${this.count}` : '';
    byId('matches').textContent = `${this.shown.length} of ${this.rows.length} lines${part}.`;
    this.mark(undefined);
    this.follow(this.millis);
  }

  /**
   * Scrolls to the last line before a moment.
   * @param {number} millis
   */
  follow(millis) {
    this.millis = millis;
    const row = this.shown.filter((each) => each.millis <= millis + 1).pop() || this.shown[0];
    if (this.clicked || !row || row.element === this.current) return;
    this.mark(row.element);
    byId('lines').scrollTop = row.element.offsetTop - byId('lines').clientHeight / 2;
  }

  /** @param {HTMLElement | undefined} element */
  mark(element) {
    this.current?.removeAttribute('aria-current');
    element?.setAttribute('aria-current', 'true');
    this.current = element;
  }
}
