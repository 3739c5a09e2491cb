targets: &a []
*a : x
