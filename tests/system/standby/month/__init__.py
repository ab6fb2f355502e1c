"""The part `month`: an office server that has run for years gets a second node, and lives on."""
