<?xml version="1.0" encoding="utf-8"?><testsuites name="pytest tests"><testsuite name="pytest" errors="0" failures="10" skipped="0" tests="10" time="0.111" timestamp="2027-01-09T22:19:41.988839+00:00" hostname="vm"><testcase classname="test_bare" name="test_paid" time="0.001"><failure message="assert False">test_bare.py:17: in test_paid
    assert paid
E   assert False</failure></testcase><testcase classname="test_bare" name="test_shipped" time="0.001"><failure message="assert False">test_bare.py:21: in test_shipped
    assert shipped
E   assert False</failure></testcase><testcase classname="test_bare" name="test_in_a_helper" time="0.001"><failure message="assert False&#10; +  where False = all(&lt;generator object check.&lt;locals&gt;.&lt;genexpr&gt; at 0x7f5f7877d2f0&gt;)">test_bare.py:25: in test_in_a_helper
    check()
test_bare.py:13: in check
    assert all(it for it in parcels)
E   assert False
E    +  where False = all(&lt;generator object check.&lt;locals&gt;.&lt;genexpr&gt; at 0x7f5f7877d2f0&gt;)</failure></testcase><testcase classname="test_bare" name="test_all_small" time="0.001"><failure message="assert False&#10; +  where False = all(&lt;generator object test_all_small.&lt;locals&gt;.&lt;genexpr&gt; at 0x7f5f7877dff0&gt;)">test_bare.py:29: in test_all_small
    assert all(
E   assert False
E    +  where False = all(&lt;generator object test_all_small.&lt;locals&gt;.&lt;genexpr&gt; at 0x7f5f7877dff0&gt;)</failure></testcase><testcase classname="test_bare" name="test_all_large" time="0.001"><failure message="assert False&#10; +  where False = all(&lt;generator object test_all_large.&lt;locals&gt;.&lt;genexpr&gt; at 0x7f5f7877e4d0&gt;)">test_bare.py:36: in test_all_large
    assert all(
E   assert False
E    +  where False = all(&lt;generator object test_all_large.&lt;locals&gt;.&lt;genexpr&gt; at 0x7f5f7877e4d0&gt;)</failure></testcase><testcase classname="test_bare" name="test_charges" time="0.001"><failure message="assert 2 == 1">test_bare.py:43: in test_charges
    assert charges == 1
E   assert 2 == 1</failure></testcase><testcase classname="test_bare" name="test_parcels" time="0.001"><failure message="assert (1 + 1) == 1&#10; +  where 1 = len([0])">test_bare.py:47: in test_parcels
    assert len(parcels) + 1 == 1
E   assert (1 + 1) == 1
E    +  where 1 = len([0])</failure></testcase><testcase classname="test_bare" name="test_refusal" time="0.001"><failure message="Failed: DID NOT RAISE &lt;class 'ValueError'&gt;">test_bare.py:51: in test_refusal
    with pytest.raises(ValueError):
E   Failed: DID NOT RAISE &lt;class 'ValueError'&gt;</failure></testcase><testcase classname="test_bare.Order" name="test_is_paid" time="0.001"><failure message="AssertionError: False is not true">test_bare.py:57: in test_is_paid
    self.assertTrue(paid)
E   AssertionError: False is not true</failure></testcase><testcase classname="test_bare.Order" name="test_is_shipped" time="0.001"><failure message="AssertionError: False is not true">test_bare.py:60: in test_is_shipped
    self.assertTrue(shipped)
E   AssertionError: False is not true</failure></testcase></testsuite></testsuites>