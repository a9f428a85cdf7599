"""Programs for drills. They inject faults that end by themselves, measure their effect, and sample node state."""
