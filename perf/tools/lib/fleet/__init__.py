"""The parts of perf/fleet."""
