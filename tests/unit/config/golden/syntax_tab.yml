targets:
	- system: pond
