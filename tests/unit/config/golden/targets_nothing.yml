targets:
