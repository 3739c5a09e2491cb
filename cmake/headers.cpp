// The source of each library that owns a precompiled header. In debug builds, its object holds the
// functions of that header.
