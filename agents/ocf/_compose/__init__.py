"""The parts of the agent ocf:systole:compose.

The name sorts before that of the agent, so an upgrade unpacks these files first, and a monitor never misses them."""
