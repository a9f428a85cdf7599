"""Programs for drills, which test how a cluster handles a fault.

The programs inject faults that end by themselves, measure the effect of each fault, and sample node state.
"""
