"""Work on all the clusters that a fleet file lists: `cluster fleet`."""
