"""Programs that look at what a machine already has, and record the consent to replace it."""
