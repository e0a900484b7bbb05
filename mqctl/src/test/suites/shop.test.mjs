import assert from "node:assert";
import { afterEach, beforeEach, describe, it } from "node:test";

const ask = (method, path) => fetch(process.env.SHOP + path, { method }).then((answer) => answer.text());

describe("an order from a cart", () => {
  beforeEach(async () => assert.equal(await ask("POST", "/carts"), "1"));
  afterEach(async () => assert.equal(await ask("DELETE", "/carts"), "1"));

  it("is charged once", async () => {
    const order = Date.now();
    assert.equal(await ask("POST", `/orders/${order}`), "1");
    assert.equal(await ask("GET", `/charges/${order}`), "1");
  });
});

it("is shipped", async () => {
  const order = Date.now();
  await ask("POST", `/orders/${order}`);
  for (let i = 0; i < 4; i++) {
    if ((await ask("GET", `/parcels/${order}`)) === "1") return;
  }
  throw new Error("timed out waiting for the parcel");
});
