/* Waits for times of day again and again, and ends if waits end before their time. See waiter.py. */
#include <poll.h>
#include <pthread.h>
#include <stdint.h>
#include <sys/timerfd.h>
#include <time.h>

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
    /* A timerfd that expires just while the clock moves makes a run undecided. So this one is set again long before
       its time, and expires early only if it ignores the jump of -10 s. */
    int64_t end = now() + (way == 2 ? 8000000000 : 20000000);
    struct itimerspec value = {.it_value = {end / 1000000000, end % 1000000000}};
    if (way == 0) {
      pthread_cond_timedwait(&never, &mutex, &value.it_value);
    } else if (way == 1) {
      clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &value.it_value, NULL);
    } else if (timerfd_settime(timer, TFD_TIMER_ABSTIME, &value, NULL)) {
      return 2;
    } else if (poll(&(struct pollfd){timer, POLLIN, 0}, 1, 20) < 1) {
      end = 0; /* It has not expired, so it is not early. */
    }
    early[way] = now() < end ? early[way] + 1 : 0;
  }
  return 1;
}
