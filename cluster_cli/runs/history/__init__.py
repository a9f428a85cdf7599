"""Store the history of runs: tamper-evident records, journals and durations."""
