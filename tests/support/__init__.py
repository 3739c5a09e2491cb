"""What the Python tests share. Their first line puts tests/ on the module path, so run them from the top of the checkout."""
