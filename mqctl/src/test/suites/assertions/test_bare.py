"""Each case fails at another assertion. For STYLE auto and short, the reports come from:

pytest -q -p no:cacheprovider --tb=STYLE --junitxml=pytest-STYLE.xml
"""
import unittest

import pytest

paid, shipped, parcels, charges = False, False, [0], 2


def check():
    assert all(it for it in parcels)


def test_paid():
    assert paid


def test_shipped():
    assert shipped


def test_in_a_helper():
    check()


def test_all_small():
    assert all(
        it < 0
        for it in parcels
    )


def test_all_large():
    assert all(
        it > 9
        for it in parcels
    )


def test_charges():
    assert charges == 1


def test_parcels():
    assert len(parcels) + 1 == 1


def test_refusal():
    with pytest.raises(ValueError):
        pass


class Order(unittest.TestCase):
    def test_is_paid(self):
        self.assertTrue(paid)

    def test_is_shipped(self):
        self.assertTrue(shipped)
