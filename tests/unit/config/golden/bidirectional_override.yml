targets: [] # ‮ }{
