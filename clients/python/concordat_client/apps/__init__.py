"""Applications: rules that run on the members."""
