# cut to nothing
