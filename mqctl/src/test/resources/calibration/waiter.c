/* Waits for times of day again and again, and ends if waits end before their time. See waiter.py. */
#include <pthread.h>
#include <stdint.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

static int64_t now(void) {
  struct timespec time;
  clock_gettime(CLOCK_REALTIME, &time);
  return time.tv_sec * 1000000000LL + time.tv_nsec;
}

int main(void) {
  pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
  pthread_cond_t never = PTHREAD_COND_INITIALIZER;
  int timer = timerfd_create(CLOCK_REALTIME, 0);
  int early[3] = {0};
  pthread_mutex_lock(&mutex);
  for (int way = 0; early[0] < 5 && early[1] < 5 && early[2] < 5; way = (way + 1) % 3) {
    int64_t end = now() + 20000000, expiries;
    struct itimerspec value = {.it_value = {end / 1000000000, end % 1000000000}};
    if (way == 0) {
      pthread_cond_timedwait(&never, &mutex, &value.it_value);
    } else if (way == 1) {
      clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &value.it_value, NULL);
    } else if (timerfd_settime(timer, TFD_TIMER_ABSTIME, &value, NULL) || read(timer, &expiries, 8) != 8) {
      return 2;
    }
    early[way] = now() < end ? early[way] + 1 : 0;
  }
  return 1;
}
