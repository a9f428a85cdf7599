"""The duration of a fault. The command's options need it, so this module imports nothing."""

DEFAULT_SECONDS = 15
MAX_SECONDS = 45  # low enough that a fault ends within a minute, even if the machine that runs `cluster` fails
