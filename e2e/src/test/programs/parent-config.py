"""Ignores its arguments and reads ../config.json. Its nodes still connect through the proxies."""

import sys

import naive

sys.argv[1] = "../config.json"
naive.main()
