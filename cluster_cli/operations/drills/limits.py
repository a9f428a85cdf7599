"""The duration of a fault. The command's options need it, so this module imports nothing."""

DEFAULT_SECONDS = 15
USUAL_MAX_SECONDS = 45  # a fault then ends within a minute, even if the machine that runs `cluster` fails
MAX_SECONDS = 240  # the recovery must also be over before the nodes remove the test rows
