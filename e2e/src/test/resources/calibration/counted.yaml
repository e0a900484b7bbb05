# No faults, and as many operations on a busy machine as on an idle one.
duration: 4m
until: acknowledged >= 80 or failed >= 40 or unknown >= 40
