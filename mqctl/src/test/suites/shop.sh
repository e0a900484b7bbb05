#!/bin/sh
failed=0
check() { [ "$(curl -s -X "$1" "$SHOP$2")" = 1 ] || { echo "FAIL: $3"; failed=1; }; }
order=$(date +%s%N)
check POST /carts "there is no cart"
check POST "/orders/$order" "the order was refused"
check GET "/charges/$order" "it was not charged once"
check DELETE /carts "the cart is still there"
for _ in 1 2 3 4; do
  [ "$(curl -s "$SHOP/parcels/$order")" != 1 ] || exit "$failed"
done
echo "FAIL: it was not shipped"
exit 1
