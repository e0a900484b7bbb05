// The report comes from: node --test --test-reporter=junit checks.test.mjs > node.xml
import assert from 'node:assert/strict';
import { test } from 'node:test';

const paid = false;
test('equal', () => assert.equal(2, 1));
test('deep', () => assert.deepEqual({ bookings: 100, sum: 1200 }, { bookings: 100, sum: 1000 }));
test('ok', () => {
  assert.ok(paid);
});
test('message', () => assert.ok(paid, 'the order is unpaid'));
test('throws', () => assert.throws(() => {}));
test('error', () => {
  throw new TypeError('fetch failed');
});
test('wrapped', () => {
  throw new Error('gave up', { cause: new assert.AssertionError({ message: 'not yet' }) });
});
