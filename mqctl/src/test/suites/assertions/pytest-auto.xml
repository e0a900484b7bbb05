<?xml version="1.0" encoding="utf-8"?><testsuites name="pytest tests"><testsuite name="pytest" errors="0" failures="10" skipped="0" tests="10" time="0.141" timestamp="2027-01-09T22:19:41.235798+00:00" hostname="vm"><testcase classname="test_bare" name="test_paid" time="0.002"><failure message="assert False">def test_paid():
&gt;       assert paid
E       assert False

test_bare.py:17: AssertionError</failure></testcase><testcase classname="test_bare" name="test_shipped" time="0.002"><failure message="assert False">def test_shipped():
&gt;       assert shipped
E       assert False

test_bare.py:21: AssertionError</failure></testcase><testcase classname="test_bare" name="test_in_a_helper" time="0.001"><failure message="assert False&#10; +  where False = all(&lt;generator object check.&lt;locals&gt;.&lt;genexpr&gt; at 0x7f10eae68fb0&gt;)">def test_in_a_helper():
&gt;       check()

test_bare.py:25: 
_ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ 

    def check():
&gt;       assert all(it for it in parcels)
E       assert False
E        +  where False = all(&lt;generator object check.&lt;locals&gt;.&lt;genexpr&gt; at 0x7f10eae68fb0&gt;)

test_bare.py:13: AssertionError</failure></testcase><testcase classname="test_bare" name="test_all_small" time="0.001"><failure message="assert False&#10; +  where False = all(&lt;generator object test_all_small.&lt;locals&gt;.&lt;genexpr&gt; at 0x7f10eae69630&gt;)">def test_all_small():
&gt;       assert all(
            it &lt; 0
            for it in parcels
        )
E       assert False
E        +  where False = all(&lt;generator object test_all_small.&lt;locals&gt;.&lt;genexpr&gt; at 0x7f10eae69630&gt;)

test_bare.py:29: AssertionError</failure></testcase><testcase classname="test_bare" name="test_all_large" time="0.001"><failure message="assert False&#10; +  where False = all(&lt;generator object test_all_large.&lt;locals&gt;.&lt;genexpr&gt; at 0x7f10eae69f20&gt;)">def test_all_large():
&gt;       assert all(
            it &gt; 9
            for it in parcels
        )
E       assert False
E        +  where False = all(&lt;generator object test_all_large.&lt;locals&gt;.&lt;genexpr&gt; at 0x7f10eae69f20&gt;)

test_bare.py:36: AssertionError</failure></testcase><testcase classname="test_bare" name="test_charges" time="0.001"><failure message="assert 2 == 1">def test_charges():
&gt;       assert charges == 1
E       assert 2 == 1

test_bare.py:43: AssertionError</failure></testcase><testcase classname="test_bare" name="test_parcels" time="0.002"><failure message="assert (1 + 1) == 1&#10; +  where 1 = len([0])">def test_parcels():
&gt;       assert len(parcels) + 1 == 1
E       assert (1 + 1) == 1
E        +  where 1 = len([0])

test_bare.py:47: AssertionError</failure></testcase><testcase classname="test_bare" name="test_refusal" time="0.001"><failure message="Failed: DID NOT RAISE &lt;class 'ValueError'&gt;">def test_refusal():
&gt;       with pytest.raises(ValueError):
E       Failed: DID NOT RAISE &lt;class 'ValueError'&gt;

test_bare.py:51: Failed</failure></testcase><testcase classname="test_bare.Order" name="test_is_paid" time="0.001"><failure message="AssertionError: False is not true">self = &lt;test_bare.Order testMethod=test_is_paid&gt;

    def test_is_paid(self):
&gt;       self.assertTrue(paid)
E       AssertionError: False is not true

test_bare.py:57: AssertionError</failure></testcase><testcase classname="test_bare.Order" name="test_is_shipped" time="0.001"><failure message="AssertionError: False is not true">self = &lt;test_bare.Order testMethod=test_is_shipped&gt;

    def test_is_shipped(self):
&gt;       self.assertTrue(shipped)
E       AssertionError: False is not true

test_bare.py:60: AssertionError</failure></testcase></testsuite></testsuites>