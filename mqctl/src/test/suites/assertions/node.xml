<?xml version="1.0" encoding="utf-8"?>
<testsuites>
	<testcase name="equal" time="0.006014" classname="test" file="/tmp/shop/checks.test.mjs">
		<failure type="testCodeFailure" message="Expected values to be strictly equal:&#10;&#10;2 !== 1">
[Error [ERR_TEST_FAILURE]: Expected values to be strictly equal:

2 !== 1
] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: AssertionError [ERR_ASSERTION]: Expected values to be strictly equal:
  
  2 !== 1
  
      at TestContext.&lt;anonymous> (file:///tmp/shop/checks.test.mjs:6:28)
      at Test.runInAsyncScope (node:internal/test_runner/test:896:14)
      at Test.run (node:internal/test_runner/test:1446:25)
      at Test.start (node:internal/test_runner/test:1306:17)
      at startSubtestAfterBootstrap (node:internal/test_runner/harness:363:17) {
    generatedMessage: true,
    code: 'ERR_ASSERTION',
    actual: 2,
    expected: 1,
    operator: 'strictEqual',
    diff: 'simple'
  }
}
		</failure>
	</testcase>
	<testcase name="deep" time="0.002801" classname="test" file="/tmp/shop/checks.test.mjs">
		<failure type="testCodeFailure" message="Expected values to be strictly deep-equal:&#10;+ actual - expected&#10;&#10;  {&#10;    bookings: 100,&#10;+   sum: 1200&#10;-   sum: 1000&#10;  }">
[Error [ERR_TEST_FAILURE]: Expected values to be strictly deep-equal:
+ actual - expected

  {
    bookings: 100,
+   sum: 1200
-   sum: 1000
  }
] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: AssertionError [ERR_ASSERTION]: Expected values to be strictly deep-equal:
  + actual - expected
  
    {
      bookings: 100,
  +   sum: 1200
  -   sum: 1000
    }
  
      at TestContext.&lt;anonymous> (file:///tmp/shop/checks.test.mjs:7:27)
      at Test.runInAsyncScope (node:internal/test_runner/test:896:14)
      at Test.run (node:internal/test_runner/test:1446:25)
      at Test.processPendingSubtests (node:internal/test_runner/test:1018:18)
      at Test.postRun (node:internal/test_runner/test:1588:19)
      at Test.run (node:internal/test_runner/test:1511:12)
      at async startSubtestAfterBootstrap (node:internal/test_runner/harness:363:3) {
    generatedMessage: true,
    code: 'ERR_ASSERTION',
    actual: { bookings: 100, sum: 1200 },
    expected: { bookings: 100, sum: 1000 },
    operator: 'deepStrictEqual',
    diff: 'simple'
  }
}
		</failure>
	</testcase>
	<testcase name="ok" time="0.015834" classname="test" file="/tmp/shop/checks.test.mjs">
		<failure type="testCodeFailure" message="The expression evaluated to a falsy value:&#10;&#10;  assert.ok(paid)">
[Error [ERR_TEST_FAILURE]: The expression evaluated to a falsy value:

  assert.ok(paid)
] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: AssertionError [ERR_ASSERTION]: The expression evaluated to a falsy value:
  
    assert.ok(paid)
  
      at TestContext.&lt;anonymous> (file:///tmp/shop/checks.test.mjs:9:10)
      at Test.runInAsyncScope (node:internal/test_runner/test:896:14)
      at Test.run (node:internal/test_runner/test:1446:25)
      at Test.processPendingSubtests (node:internal/test_runner/test:1018:18)
      at Test.postRun (node:internal/test_runner/test:1588:19)
      at Test.run (node:internal/test_runner/test:1511:12)
      at async Test.processPendingSubtests (node:internal/test_runner/test:1018:7) {
    generatedMessage: true,
    code: 'ERR_ASSERTION',
    actual: false,
    expected: true,
    operator: '==',
    diff: 'simple'
  }
}
		</failure>
	</testcase>
	<testcase name="message" time="0.000572" classname="test" file="/tmp/shop/checks.test.mjs">
		<failure type="testCodeFailure" message="the order is unpaid">
[Error [ERR_TEST_FAILURE]: the order is unpaid] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: AssertionError [ERR_ASSERTION]: the order is unpaid
      at TestContext.&lt;anonymous> (file:///tmp/shop/checks.test.mjs:11:30)
      at Test.runInAsyncScope (node:internal/test_runner/test:896:14)
      at Test.run (node:internal/test_runner/test:1446:25)
      at Test.processPendingSubtests (node:internal/test_runner/test:1018:18)
      at Test.postRun (node:internal/test_runner/test:1588:19)
      at Test.run (node:internal/test_runner/test:1511:12)
      at async Test.processPendingSubtests (node:internal/test_runner/test:1018:7) {
    generatedMessage: false,
    code: 'ERR_ASSERTION',
    actual: false,
    expected: true,
    operator: '==',
    diff: 'simple'
  }
}
		</failure>
	</testcase>
	<testcase name="throws" time="0.000903" classname="test" file="/tmp/shop/checks.test.mjs">
		<failure type="testCodeFailure" message="Missing expected exception.">
[Error [ERR_TEST_FAILURE]: Missing expected exception.] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: AssertionError [ERR_ASSERTION]: Missing expected exception.
      at TestContext.&lt;anonymous> (file:///tmp/shop/checks.test.mjs:12:29)
      at Test.runInAsyncScope (node:internal/test_runner/test:896:14)
      at Test.run (node:internal/test_runner/test:1446:25)
      at Test.processPendingSubtests (node:internal/test_runner/test:1018:18)
      at Test.postRun (node:internal/test_runner/test:1588:19)
      at Test.run (node:internal/test_runner/test:1511:12)
      at async Test.processPendingSubtests (node:internal/test_runner/test:1018:7) {
    generatedMessage: false,
    code: 'ERR_ASSERTION',
    actual: undefined,
    expected: undefined,
    operator: 'throws',
    diff: 'simple'
  }
}
		</failure>
	</testcase>
	<testcase name="error" time="0.000380" classname="test" file="/tmp/shop/checks.test.mjs">
		<failure type="testCodeFailure" message="fetch failed">
[Error [ERR_TEST_FAILURE]: fetch failed] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: TypeError [Error]: fetch failed
      at TestContext.&lt;anonymous> (file:///tmp/shop/checks.test.mjs:14:9)
      at Test.runInAsyncScope (node:internal/test_runner/test:896:14)
      at Test.run (node:internal/test_runner/test:1446:25)
      at Test.processPendingSubtests (node:internal/test_runner/test:1018:18)
      at Test.postRun (node:internal/test_runner/test:1588:19)
      at Test.run (node:internal/test_runner/test:1511:12)
      at async Test.processPendingSubtests (node:internal/test_runner/test:1018:7)
}
		</failure>
	</testcase>
	<testcase name="wrapped" time="0.000656" classname="test" file="/tmp/shop/checks.test.mjs">
		<failure type="testCodeFailure" message="gave up">
[Error [ERR_TEST_FAILURE]: gave up] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: Error: gave up
      at TestContext.&lt;anonymous> (file:///tmp/shop/checks.test.mjs:17:9)
      at Test.runInAsyncScope (node:internal/test_runner/test:896:14)
      ... 4 lines matching cause stack trace ...
      at async Test.processPendingSubtests (node:internal/test_runner/test:1018:7) {
    [cause]: AssertionError [ERR_ASSERTION]: not yet
        at new AssertionError (node:internal/assert/assertion_error:380:5)
        at TestContext.&lt;anonymous> (file:///tmp/shop/checks.test.mjs:17:39)
        at Test.runInAsyncScope (node:internal/test_runner/test:896:14)
        at Test.run (node:internal/test_runner/test:1446:25)
        at Test.processPendingSubtests (node:internal/test_runner/test:1018:18)
        at Test.postRun (node:internal/test_runner/test:1588:19)
        at Test.run (node:internal/test_runner/test:1511:12)
        at async Test.processPendingSubtests (node:internal/test_runner/test:1018:7) {
      generatedMessage: false,
      code: 'ERR_ASSERTION',
      actual: undefined,
      expected: undefined,
      operator: undefined,
      diff: 'simple'
    }
  }
}
		</failure>
	</testcase>
	<!-- tests 7 -->
	<!-- suites 0 -->
	<!-- pass 0 -->
	<!-- fail 7 -->
	<!-- cancelled 0 -->
	<!-- skipped 0 -->
	<!-- todo 0 -->
	<!-- duration_ms 182.682923 -->
</testsuites>
