"""Replace the data of this node's database with a restored backup, or put the previous data back."""
