"""Records what a release does, and compares this checkout with it; see Compatibility in contributing.md.

story      what a story of uses is, and its format as text
manual     stories that are drawn from the manual and the examples of a release
variation  other ways to type the same command
facts      what counts of a command's output
observe    runs a story, for recording and comparing alike
recording  records stories, and keeps them in a zip file
compare    finds the differences, and those that corrections.txt explains
"""
