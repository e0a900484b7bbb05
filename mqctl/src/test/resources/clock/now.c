/* Prints the seconds since the epoch. */
#include <stdio.h>
#include <time.h>

int main(void) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  printf("%ld\n", (long) now.tv_sec);
  return 0;
}
