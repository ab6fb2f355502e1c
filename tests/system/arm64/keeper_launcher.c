// A program for the host's processor that starts the agents' keeper for arm64 by its path.
// The executor starts the keeper through a descriptor that closes on execution, and the kernel
// cannot hand such a file to an emulator.
#include <unistd.h>

int main(int, char** argv) {
  execv(KEEPER, argv);
  return 127;
}
