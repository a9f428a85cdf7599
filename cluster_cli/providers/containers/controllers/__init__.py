"""The emulated management controllers of a lab, through which its nodes fence each other."""
